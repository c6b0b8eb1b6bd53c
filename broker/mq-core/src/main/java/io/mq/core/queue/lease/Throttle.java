package io.mq.core.queue.lease;

import io.mq.core.backlog.Status;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Enforces the rate limit and the concurrency limit of one queue group, on its coordinator. The dispatchers of the
 * group's topics take turns at borrowing permits, one for each message that they ask to lease.
 *
 * <p>Nothing here is stored. Leases are counted in the replicated backlogs, and the token bucket starts to fill when this
 * node becomes the coordinator, so a restart or a failover allows no extra deliveries.
 *
 * <p>Thread-safe and non-blocking.
 */
final class Throttle {
    /** The bucket holds one token plus those of this time, so that a slow fsync does not lower the rate. */
    private static final double BURST_SECONDS = 0.1;

    /** Lets a high rate lease several messages with one command. */
    private static final long WAIT_MILLIS_MIN = 10;

    /** {@link Dispatchers#review} wakes the dispatchers this often anyway. */
    private static final long WAIT_MILLIS_MAX = 100;

    private final QueueContext context;
    private final String group;
    private final long coordinatorSinceNanos;
    private final long createdNanos;

    /** The dispatchers that got no permits, the longest waiting first. */
    private final SequencedSet<Dispatcher> waiting = new LinkedHashSet<>();

    /** Completes when the leases of the previous coordinator have reached this node. */
    private CompletableFuture<Void> caughtUp;

    /** Includes the tokens of the permits that are lent. */
    private double tokens;

    private long refilledNanos;
    private long limitingUntilNanos;
    private int lent;
    private boolean isWakeScheduled;

    Throttle(QueueContext context, String group, long coordinatorSinceNanos) {
        this.context = context;
        this.group = group;
        this.coordinatorSinceNanos = coordinatorSinceNanos;
        this.refilledNanos = coordinatorSinceNanos;
        this.createdNanos = context.nanoTime();
        this.limitingUntilNanos = createdNanos;
        // A group that has had no other coordinator need not wait for its first token.
        long sinceMillis = context.now() - TimeUnit.NANOSECONDS.toMillis(createdNanos - coordinatorSinceNanos);
        this.tokens = context.state()
                        .groupRecord(group)
                        .filter(record -> record.createdAt().toEpochMilli() > sinceMillis)
                        .isPresent()
                ? 1
                : 0;
    }

    /** Returns false once the limits are removed, or another node has been the coordinator. */
    boolean isCurrent() {
        return limits().throttles()
                && context.host().coordinatorSinceNanos(group).equals(Optional.of(coordinatorSinceNanos));
    }

    private DeliveryLimits limits() {
        return context.state().settings(group).limits();
    }

    /** Lends all free permits if it is the dispatcher's turn. Otherwise returns 0, and wakes the dispatcher later. */
    synchronized int borrow(Dispatcher dispatcher) {
        waiting.add(dispatcher);
        if (!isCaughtUp()) {
            return 0;
        }
        int free = available() - lent;
        if (free <= 0) {
            if (free + lent <= 0) {
                limitingUntilNanos = context.nanoTime() + Duration.ofSeconds(1).toNanos();
            }
            wakeAtNextToken();
            return 0;
        }
        if (!waiting.getFirst().equals(dispatcher)) {
            wakeFirst();
            return 0;
        }
        waiting.remove(dispatcher);
        lent += free;
        return free;
    }

    /** Lends one permit out of turn, because the job is already running. The rate limit counts only deliveries. */
    synchronized boolean tryBorrowForRevival() {
        boolean isFree = isCaughtUp() && countLeased() + lent < limits().concurrency();
        lent += isFree ? 1 : 0;
        return isFree;
    }

    /** @param used how many of the permits have led to a lease */
    synchronized void giveBack(int permits, int used) {
        refill();
        lent -= permits;
        tokens = Math.max(0, tokens - used);
        wakeFirst();
    }

    /** Ends the wait of a dispatcher that needs no permits now. */
    synchronized void leave(Dispatcher dispatcher) {
        waiting.remove(dispatcher);
        // A settlement wakes only the dispatcher of its own topic, but frees a permit for any of them.
        wakeFirst();
    }

    /** Returns whether a limit allows no further lease, or has held a message back within the last second. */
    synchronized boolean isLimiting() {
        return context.nanoTime() - limitingUntilNanos < 0 || available() <= 0;
    }

    /** Returns whether a dispatcher without permits only waits for its turn, or for this node to catch up. */
    synchronized boolean mayLendSoon() {
        return available() > 0 && (isCaughtUp() || context.nanoTime() - createdNanos < Poll.EXTRA_WAIT_MAX.toNanos());
    }

    private boolean isCaughtUp() {
        if (limits().concurrency() == 0) {
            return true;
        }
        if (caughtUp == null || caughtUp.isCompletedExceptionally()) {
            caughtUp = context.host().caughtUp();
        }
        return caughtUp.state() == Future.State.SUCCESS;
    }

    private int available() {
        refill();
        DeliveryLimits limits = limits();
        return Math.min(
                limits.rate() > 0 ? (int) tokens : Integer.MAX_VALUE,
                limits.concurrency() > 0 ? limits.concurrency() - countLeased() : Integer.MAX_VALUE);
    }

    private void refill() {
        long now = context.nanoTime();
        double rate = limits().rate();
        tokens = rate == 0 ? 1 : Math.min(1 + rate * BURST_SECONDS, tokens + rate * (now - refilledNanos) / 1e9);
        refilledNanos = now;
    }

    private int countLeased() {
        int leased = 0;
        for (Topic topic : context.state().topicsOf(group)) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                leased += context.state()
                        .storedBacklog(group, topic, partition)
                        .map(backlog -> backlog.count(Status.LEASED))
                        .orElse(0);
            }
        }
        return leased;
    }

    private void wakeAtNextToken() {
        double waitMillis = Math.ceil((1 - tokens) / limits().rate() * 1000);
        if (tokens < 1 && waitMillis < WAIT_MILLIS_MAX && !isWakeScheduled) {
            isWakeScheduled = true;
            CompletableFuture.delayedExecutor(
                            Math.max(WAIT_MILLIS_MIN, (long) waitMillis), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::tokenIsDue);
        }
    }

    private synchronized void tokenIsDue() {
        isWakeScheduled = false;
        wakeFirst();
    }

    private void wakeFirst() {
        waiting.stream().findFirst().ifPresent(Dispatcher::wake);
    }
}
