package io.mq.grpc.consume;

import io.grpc.stub.StreamObserver;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Kind;
import io.mq.core.session.Session;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Position;
import io.mq.proto.Rejoin;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Maintains the Join call from a proxy member ({@link ProxyMember}) to the group coordinator. Opens a new call whenever the
 * current one fails or the coordinator moves.
 *
 * <p>Confined to the event loop of the proxy member's client, except for {@link #leadershipChanged}.
 */
final class CoordinatorLink {

    /** The timeout of the first join. Matches the time that other calls wait for a leader to be elected. */
    private static final Duration FIRST_JOIN_TIMEOUT = Duration.ofSeconds(2);

    /** The timeout of a rejoin, long enough for several elections. After that, the client should try another node. */
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(10);

    private static final long RETRY_MILLIS_MIN = 50;

    /**
     * The longest backoff between join attempts. A new coordinator waits only a limited time for members to rejoin, so
     * the backoff must stay well below that time.
     */
    private static final long RETRY_MILLIS_MAX = 400;

    interface Member {

        /** Returns the partitions that the member is reading, with their positions. */
        List<Position> held();

        void received(ConsumeResponse response);

        /** Called when joining has failed permanently. The link makes no further attempt. */
        void refused(BrokerException reason);
    }

    private final GroupCoordinators coordinators;
    private final Session session;
    private final ConsumeInit init;
    private final String client;
    private final EventLoop loop;
    private final Member member;
    private final Leadership leadership;

    /** The current Join call. Null between attempts. */
    private Call call;

    private long deadlineNanos = System.nanoTime() + FIRST_JOIN_TIMEOUT.toNanos();
    private long retryMillis = RETRY_MILLIS_MIN;
    private boolean hasJoined;
    private boolean isClosed;

    CoordinatorLink(
            GroupCoordinators coordinators,
            Session session,
            ConsumeInit init,
            String client,
            EventLoop loop,
            Member member) {
        this.coordinators = coordinators;
        this.session = session;
        this.init = init.toBuilder().clearRejoin().build();
        this.client = client;
        this.loop = loop;
        this.member = member;
        this.leadership = coordinators.of(init);
    }

    void open() {
        coordinators.add(this);
        join();
    }

    private void join() {
        if (isClosed || call != null) {
            return;
        }
        Optional<NodeAddresses> other = leadership.otherLeader();
        if (other.isEmpty() && !leadership.isLeading()) {
            retry("its shard has no leader");
            return;
        }
        Call next = new Call(other);
        try {
            next.requests = coordinators.join(other, session, client, next);
        } catch (BrokerException e) {
            fail(e);
            return;
        }
        call = next;
        send(ConsumeRequest.newBuilder().setInit(hasJoined ? rejoining() : init).build());
    }

    private ConsumeInit rejoining() {
        List<Position> held = member.held();
        // Set "yields", so that this rejoin fails if the group already has a member with the same id. The client may
        // have reconnected through another node, and this stale proxy member must not fence it.
        ConsumeInit.Builder again =
                init.toBuilder().setRejoin(Rejoin.newBuilder().addAllHeld(held).setYields(true));
        // For a consumer without a group, the start position applies only to the first join. Omit it from the rejoin,
        // so that partitions created since then are read from their oldest message.
        return init.getConsumerGroup().isEmpty() && !held.isEmpty()
                ? again.clearStart().build()
                : again.build();
    }

    /**
     * Sends a request to the coordinator, or drops it if no call is open. Dropping is safe, because the next rejoin
     * sends all the state that the coordinator needs.
     */
    void send(ConsumeRequest request) {
        if (call != null) {
            call.requests.onNext(request);
        }
    }

    /** Reconnects if the coordinator has moved. May be called from any thread. */
    @SuppressWarnings("ReferenceEquality") // A leadership is an identity.
    void leadershipChanged(Leadership changed) {
        if (changed == leadership) {
            loop.execute(this::reconnectIfMoved);
        }
    }

    private void reconnectIfMoved() {
        Optional<NodeAddresses> other = leadership.otherLeader();
        boolean isKnown = other.isPresent() || leadership.isLeading();
        if (isKnown && (call == null || !call.node.equals(other))) {
            closeCall();
            join();
        }
    }

    private void lost(Throwable failure) {
        closeCall();
        StatusMapping.fromStatus(failure)
                .filter(refusal -> refusal.reason().kind() != Kind.UNAVAILABLE)
                .ifPresentOrElse(this::fail, () -> retry(failure.getMessage()));
    }

    private void retry(String why) {
        if (System.nanoTime() - deadlineNanos > 0) {
            fail(BrokerException.notLeading(
                    "the group coordinator of this consumer is unreachable (%s); retry the call".formatted(why)));
            return;
        }
        var _ = loop.schedule(this::join, retryMillis, TimeUnit.MILLISECONDS);
        retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
    }

    private void fail(BrokerException reason) {
        close();
        member.refused(reason);
    }

    private void closeCall() {
        if (call == null) {
            return;
        }
        if (call.isAccepted) {
            deadlineNanos = System.nanoTime() + REJOIN_TIMEOUT.toNanos();
            retryMillis = RETRY_MILLIS_MIN;
        }
        call.requests.onCompleted();
        call = null;
    }

    /** Leaves the group. Idempotent. */
    void close() {
        isClosed = true;
        coordinators.remove(this);
        closeCall();
    }

    /** One Join call to one coordinator. Its callbacks may run on any thread. */
    private final class Call implements StreamObserver<ConsumeResponse> {

        /** The coordinator's address, or empty if this node is the coordinator. */
        private final Optional<NodeAddresses> node;

        private StreamObserver<ConsumeRequest> requests;
        private boolean isAccepted;

        Call(Optional<NodeAddresses> node) {
            this.node = node;
        }

        @Override
        public void onNext(ConsumeResponse response) {
            runIfCurrent(() -> {
                isAccepted = true;
                hasJoined = true;
                member.received(response);
            });
        }

        @Override
        public void onError(Throwable failure) {
            runIfCurrent(() -> lost(failure));
        }

        @Override
        public void onCompleted() {
            // Nothing to do. The coordinator completes a call normally only after this node has half-closed it.
        }

        private void runIfCurrent(Runnable task) {
            loop.execute(() -> {
                if (call == this) {
                    task.run();
                }
            });
        }
    }
}
