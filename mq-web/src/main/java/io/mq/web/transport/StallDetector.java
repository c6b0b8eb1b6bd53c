package io.mq.web.transport;

import java.time.Duration;

/**
 * Detects a client that sends or reads too slowly. The clock runs only while the node is waiting for the client.
 *
 * <p>Thread-safe.
 */
final class StallDetector {

    static final Duration TICK = Duration.ofMillis(250);

    /**
     * How long a client may transfer nothing before it is disconnected. This is longer than the outages that a TCP
     * connection usually survives.
     */
    private static final long IDLE_TICKS_MAX = Duration.ofSeconds(30).dividedBy(TICK);

    /**
     * While other requests need memory, a client must send or read {@link #STEP_BYTES} in this time, which is about 50
     * KiB/s.
     */
    private static final Duration STEP_MAX = Duration.ofSeconds(5);

    private static final int STEP_BYTES = 256 << 10;

    private long idleTicksMax = IDLE_TICKS_MAX;
    private int idleTicks;
    private int stepTicks;
    private long stepBytes;

    synchronized void setIdleMax(Duration idleMax) {
        idleTicksMax = idleMax.dividedBy(TICK);
    }

    synchronized void recordProgress(int bytes) {
        idleTicks = 0;
        stepBytes += bytes;
        if (stepBytes >= STEP_BYTES) {
            stepBytes = 0;
            stepTicks = 0;
        }
    }

    /**
     * Records that the node has waited one more tick for the client, and returns whether the client must be
     * disconnected.
     */
    synchronized boolean tick(boolean isMemoryContended) {
        idleTicks++;
        stepTicks++;
        return idleTicks > idleTicksMax || (isMemoryContended && stepTicks > STEP_MAX.dividedBy(TICK));
    }
}
