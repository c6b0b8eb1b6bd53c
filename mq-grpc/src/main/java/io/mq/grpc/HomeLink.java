package io.mq.grpc;

import io.grpc.stub.StreamObserver;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Kind;
import io.mq.core.session.Session;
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
 * The Join call of a {@link StandIn} at its group's home: one after the other, as the home moves.
 *
 * <p>Confined to the thread that serves the stand-in's client, but for {@link #leadershipChanged}.
 */
final class HomeLink {

    /** As long as any call waits for a leader. */
    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(2);

    /** For several elections in a row. After it, the client may do better at another node. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final long RETRY_MILLIS_MIN = 50;

    /** Well within the time for which a new home waits for members. */
    private static final long RETRY_MILLIS_MAX = 400;

    interface Member {

        /** The partitions that it reads. */
        List<Position> held();

        void received(ConsumeResponse response);

        /** No home takes the member, and no call follows. */
        void refused(BrokerException reason);
    }

    private final Homes homes;
    private final Session session;
    private final ConsumeInit init;
    private final String client;
    private final EventLoop loop;
    private final Member member;
    private final Leadership leadership;

    /** Null between two of them. */
    private Call call;

    private long patienceEndNanos = System.nanoTime() + FIRST_PATIENCE.toNanos();
    private long retryMillis = RETRY_MILLIS_MIN;
    private boolean hasJoined;
    private boolean isClosed;

    HomeLink(Homes homes, Session session, ConsumeInit init, String client, EventLoop loop, Member member) {
        this.homes = homes;
        this.session = session;
        this.init = init.toBuilder().clearRejoin().build();
        this.client = client;
        this.loop = loop;
        this.member = member;
        this.leadership = homes.of(init);
    }

    void open() {
        homes.add(this);
        join();
    }

    private void join() {
        if (isClosed || call != null) {
            return;
        }
        Optional<NodeAddresses> other = leadership.otherLeader();
        if (other.isEmpty() && !leadership.isLeading()) {
            retry("no node leads it");
            return;
        }
        Call next = new Call(other);
        try {
            next.requests = homes.join(other, session, client, next);
        } catch (BrokerException e) {
            fail(e);
            return;
        }
        call = next;
        send(ConsumeRequest.newBuilder().setInit(hasJoined ? rejoining() : init).build());
    }

    private ConsumeInit rejoining() {
        List<Position> held = member.held();
        // The client may have given this node up and joined by another, which must not be ended for it.
        ConsumeInit.Builder again =
                init.toBuilder().setRejoin(Rejoin.newBuilder().addAllHeld(held).setYields(true));
        // Partitions that were added meanwhile are read from their oldest message.
        return init.getConsumerGroup().isEmpty() && !held.isEmpty()
                ? again.clearStart().build()
                : again.build();
    }

    /** What is said between two calls is lost: a rejoin says all that the next home needs. */
    void send(ConsumeRequest request) {
        if (call != null) {
            call.requests.onNext(request);
        }
    }

    /** Any thread may call. */
    void leadershipChanged(Leadership changed) {
        if (changed == leadership) {
            loop.execute(this::follow);
        }
    }

    private void follow() {
        Optional<NodeAddresses> other = leadership.otherLeader();
        boolean isKnown = other.isPresent() || leadership.isLeading();
        if (isKnown && (call == null || !call.node.equals(other))) {
            hangUp();
            join();
        }
    }

    private void lost(Throwable failure) {
        hangUp();
        StatusMapping.fromStatus(failure)
                .filter(refusal -> refusal.reason().kind() != Kind.UNAVAILABLE)
                .ifPresentOrElse(this::fail, () -> retry(failure.getMessage()));
    }

    private void retry(String why) {
        if (System.nanoTime() - patienceEndNanos > 0) {
            fail(BrokerException.notLeading(
                    "the home of this consumer cannot be reached (%s); call again".formatted(why)));
            return;
        }
        var unused = loop.schedule(this::join, retryMillis, TimeUnit.MILLISECONDS);
        retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
    }

    private void fail(BrokerException reason) {
        close();
        member.refused(reason);
    }

    private void hangUp() {
        if (call == null) {
            return;
        }
        if (call.isTaken) {
            patienceEndNanos = System.nanoTime() + PATIENCE.toNanos();
            retryMillis = RETRY_MILLIS_MIN;
        }
        call.requests.onCompleted();
        call = null;
    }

    /** Leaves the group. May be called twice. */
    void close() {
        isClosed = true;
        homes.remove(this);
        hangUp();
    }

    /** Takes the answers of one home, on any thread. */
    private final class Call implements StreamObserver<ConsumeResponse> {

        /** Empty for this one. */
        private final Optional<NodeAddresses> node;

        private StreamObserver<ConsumeRequest> requests;
        private boolean isTaken;

        Call(Optional<NodeAddresses> node) {
            this.node = node;
        }

        @Override
        public void onNext(ConsumeResponse response) {
            whilePresent(() -> {
                isTaken = true;
                hasJoined = true;
                member.received(response);
            });
        }

        @Override
        public void onError(Throwable failure) {
            whilePresent(() -> lost(failure));
        }

        @Override
        public void onCompleted() {
            // A home ends a call well only after this node has hung up.
        }

        private void whilePresent(Runnable task) {
            loop.execute(() -> {
                if (call == this) {
                    task.run();
                }
            });
        }
    }
}
