package io.mq.web.forward;

import io.mq.core.broker.Broker;
import io.mq.core.broker.Router;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.Operation;
import io.mq.web.request.BasePaths;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Delays requests that need a leader while no leader is known. In the launcher, the requests wait before they enter the servlet
 * container, so they hold no thread. If this node wins the election, it can still serve them itself.
 *
 * <p>Thread-safe.
 */
public final class LeaderWait {

    private static final CompletableFuture<Void> NO_WAIT = CompletableFuture.completedFuture(null);

    private final Router router;
    private final List<Leadership> leaderships;
    private final Duration timeout;

    /**
     * The waiting requests. The capacity equals the limit on concurrent forwarded requests, because all waiters are
     * forwarded together after the election. If the queue is full, a request proceeds without waiting.
     */
    private final Queue<Waiter> waiters = new LinkedBlockingQueue<>(HttpForwarder.REQUESTS_MAX);

    /** Whether every shard has a known leader. If so, no request has to wait, and its path need not be parsed. */
    private volatile boolean hasAllLeaders;

    private record Waiter(Operation operation, CompletableFuture<Void> done) {}

    public LeaderWait(Broker broker, Duration timeout) {
        this.router = broker.router();
        this.leaderships = broker.leaderships();
        this.timeout = timeout;
        leaderships.forEach(leadership -> leadership.onChange(this::leadershipChanged));
        leadershipChanged();
    }

    /**
     * Returns a future that completes, on any thread, when the request can be routed or the timeout has passed. The
     * future completes normally even on a timeout. {@link HttpForwarder} then rejects the request for lack of a leader.
     * A forwarded request waits too, because followers learn of a new leader before its first commit.
     */
    public CompletableFuture<Void> await(String path) {
        if (hasAllLeaders || !path.startsWith(BasePaths.API + "/")) {
            return NO_WAIT;
        }
        Waiter waiter =
                new Waiter(RestOperations.of(path.substring(BasePaths.API.length())), new CompletableFuture<>());
        // Register before looking up the leader, so that no leader change is missed.
        if (!waiters.offer(waiter)) {
            return NO_WAIT;
        }
        releaseIfRoutable(waiter);
        return waiter.done()
                .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> waiters.remove(waiter));
    }

    int waitingCount() {
        return waiters.size();
    }

    private void leadershipChanged() {
        // Synchronize, so that a stale value cannot overwrite a newer one when several shards change leaders at once.
        synchronized (this) {
            hasAllLeaders = leaderships.stream().allMatch(LeaderWait::hasLeader);
        }
        waiters.forEach(this::releaseIfRoutable);
    }

    private void releaseIfRoutable(Waiter waiter) {
        if (hasLeader(router.route(waiter.operation()))) {
            waiter.done().complete(null);
        }
    }

    private static boolean hasLeader(Leadership leadership) {
        return leadership.isLeading() || leadership.otherLeader().isPresent();
    }
}
