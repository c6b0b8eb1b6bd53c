package io.mq.web.transport;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Times out the requests that queue for one memory share. A request may wait longer while the queue advances, because
 * its retry would start at the back, and might never reach the front.
 *
 * <p>Thread-safe.
 */
final class MemoryWaits {

    /**
     * How long a request waits while no request gets memory. This leaves enough time to detect and disconnect a stalled
     * client that holds the memory.
     */
    private static final long BLOCKED_TICKS_MAX = Duration.ofSeconds(10).dividedBy(StallDetector.TICK);

    private record Wait(CompletableFuture<Void> grant, long startTick) {}

    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicLong ticks = new AtomicLong();
    private final Duration waitMax;
    private final long waitTicksMax;
    private volatile long lastGrantTick;

    MemoryWaits(Duration waitMax) {
        this.waitMax = waitMax;
        this.waitTicksMax = waitMax.dividedBy(StallDetector.TICK);
    }

    /** Returns a future that completes with the grant, or fails on a timer's thread. */
    CompletableFuture<Void> withTimeout(CompletableFuture<Void> grant) {
        Wait wait = new Wait(grant, ticks.get());
        waits.add(wait);
        // The ticks stop if their thread blocks while it closes a connection, so do not rely on them alone.
        return grant.orTimeout(waitMax.toMillis(), TimeUnit.MILLISECONDS).whenComplete((granted, timeout) -> {
            waits.remove(wait);
            if (timeout == null) {
                lastGrantTick = ticks.get();
            }
        });
    }

    /** Called once per {@link StallDetector#TICK}. */
    void tick() {
        long now = ticks.incrementAndGet();
        waits.forEach(wait -> {
            long start = wait.startTick();
            if (now - start >= waitTicksMax || now - Math.max(start, lastGrantTick) >= BLOCKED_TICKS_MAX) {
                wait.grant().completeExceptionally(new TimeoutException());
            }
        });
    }
}
