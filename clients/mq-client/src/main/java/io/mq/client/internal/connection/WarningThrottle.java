package io.mq.client.internal.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Keeps the streams of one client from all logging the same outage. Confined to the event loop. */
public final class WarningThrottle {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Map<String, Long> lastNanosByReason = new HashMap<>();

    /** Returns true for each reason at most once per interval. */
    public boolean tryAcquire(String reason, long nowNanos) {
        lastNanosByReason.values().removeIf(last -> nowNanos - last >= INTERVAL_NANOS);
        return lastNanosByReason.putIfAbsent(reason, nowNanos) == null;
    }
}
