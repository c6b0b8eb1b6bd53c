package io.mq.client.internal.connection;

import io.mq.client.internal.support.Backoff;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.client.internal.support.Times;
import io.mq.proto.Leader;
import io.mq.proto.WatchLeaderRequest;
import io.mq.shaded.io.grpc.CallOptions;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.ManagedChannel;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.io.grpc.Status.Code;
import io.mq.shaded.proto.AdminServiceGrpc;
import java.time.Duration;
import java.util.Set;

/**
 * Discovers the shard leaders and follows leader changes, through a {@code WatchLeader} stream to one server. If that
 * server stops responding, is behind or is cut off from a leader, the watch moves to the next configured server.
 *
 * <p>Confined to the event loop.
 */
public final class LeaderWatch {

    /**
     * The server counts as unresponsive after this many heartbeat intervals without a leader update. Each update states
     * the length of the interval.
     */
    private static final int MISSED_HEARTBEATS_MAX = 3;

    /**
     * The status codes that mean that the server or a proxy does not permit {@code WatchLeader}, so the call is not
     * retried. The client works without knowing the leaders, because the server forwards calls to them.
     */
    private static final Set<Code> NON_RETRYABLE_CODES =
            Set.of(Code.UNIMPLEMENTED, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED);

    /** Longer than an election. */
    private static final Duration LEADERS_WAIT_FIRST = Duration.ofSeconds(3);

    /** Limits the wait to 48 s. */
    private static final int DOUBLINGS_MAX = 4;

    private final ManagedChannel bootstrap;
    private final CallOptions options;
    private final ClientLoop loop;
    private final Backoff backoff;
    private final AddressOrder order;
    private final Routes routes;

    /** The current call, or null if there is none. */
    private Watching current;

    private ClientLoop.Timer timer = () -> {};

    /** The number of servers in a row that have not named all leaders in time. */
    private int timeouts;

    private boolean hasStarted;

    /**
     * Whether the server rejected the watch's credentials. The watch then stays stopped until {@link #onAuthenticated} is
     * called.
     */
    private boolean isUnauthenticated;

    private boolean isClosed;

    public LeaderWatch(
            ManagedChannel bootstrap,
            CallOptions options,
            ClientLoop loop,
            Backoff backoff,
            AddressOrder order,
            Routes routes) {
        this.bootstrap = bootstrap;
        this.options = options;
        this.loop = loop;
        this.backoff = backoff;
        this.order = order;
        this.routes = routes;
    }

    /** Starts the watch, unless it has already been started. */
    public void start() {
        if (!hasStarted) {
            hasStarted = true;
            call();
        }
    }

    /**
     * Restarts the watch if it had stopped because authentication failed. Called when another stream has opened, which
     * shows that the client's credentials are valid now.
     */
    public void onAuthenticated() {
        if (isUnauthenticated) {
            isUnauthenticated = false;
            call();
        }
    }

    /**
     * Returns how long a server may take to name all leaders. The time doubles whenever every server has failed to,
     * because a shard then really has no leader, and each move restarts streams.
     */
    static Duration leadersWait(int timeouts, int servers) {
        return LEADERS_WAIT_FIRST.multipliedBy(1L << Math.min(timeouts / servers, DOUBLINGS_MAX));
    }

    private void call() {
        if (!isClosed) {
            current = new Watching();
            current.start();
        }
    }

    private void moveToNextServer() {
        timer.cancel();
        Watching old = current;
        current = null;
        old.call.cancel("the server does not report the leaders", null);
        callNextServer();
    }

    private void callNextServer() {
        if (isClosed) {
            return;
        }
        order.skipFirst();
        routes.reconnectBootstrap();
        call();
    }

    void close() {
        isClosed = true;
        timer.cancel();
        if (current != null) {
            current.call.cancel("the client is closed", null);
        }
    }

    private final class Watching extends ClientCall.Listener<Leader> {

        private final ClientCall<WatchLeaderRequest, Leader> call =
                bootstrap.newCall(AdminServiceGrpc.getWatchLeaderMethod(), options);

        private boolean hasReceivedUpdate;

        /** Runs while the server has not named all leaders. Null otherwise. */
        private ClientLoop.Timer leadersTimer;

        private void awaitLeaders() {
            if (leadersTimer == null) {
                leadersTimer = loop.after(leadersWait(timeouts, order.count()), this::onLeadersTimeout);
            }
        }

        private void onLeadersTimeout() {
            if (this == current && !isClosed && order.count() > 1) {
                timeouts++;
                moveToNextServer();
            }
        }

        private void checkLeaders(Leader leader) {
            if (leader.getNodeId().isEmpty()
                    || leader.getOthersList().stream()
                            .anyMatch(shard -> shard.getNodeId().isEmpty())) {
                awaitLeaders();
            } else if (leadersTimer != null) {
                leadersTimer.cancel();
                leadersTimer = null;
                timeouts = 0;
            }
        }

        void start() {
            awaitLeaders();
            call.start(this, new Metadata());
            call.request(1);
            call.sendMessage(WatchLeaderRequest.getDefaultInstance());
            call.halfClose();
        }

        @Override
        public void onMessage(Leader leader) {
            if (this != current) {
                return;
            }
            hasReceivedUpdate = true;
            timer.cancel();
            backoff.reset();
            Duration nextWithin = Times.of(leader.getNextWithin());
            if (!nextWithin.isZero()) {
                // Wait in two steps, so that a process that was paused reads the waiting updates before it gives up.
                timer = loop.after(
                        nextWithin.multipliedBy(MISSED_HEARTBEATS_MAX - 1L),
                        () -> timer = loop.after(nextWithin, LeaderWatch.this::moveToNextServer));
            }
            checkLeaders(leader);
            routes.updateLeaders(leader);
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (this != current) {
                return;
            }
            timer.cancel();
            current = null;
            routes.stopWaiting();
            isUnauthenticated = !hasReceivedUpdate && status.getCode() == Code.UNAUTHENTICATED;
            if (!isClosed && (hasReceivedUpdate || !NON_RETRYABLE_CODES.contains(status.getCode()))) {
                // A node that is too far behind to check the credentials keeps its connections open.
                boolean isBehind = Errors.of(status, trailers).reason().equals(Reasons.NOT_LEADER);
                timer = loop.after(
                        backoff.next(),
                        isBehind && order.count() > 1 ? LeaderWatch.this::callNextServer : LeaderWatch.this::call);
            }
        }
    }
}
