package io.mq.core.file;

import java.time.Duration;
import java.util.Optional;

/**
 * A reading of a {@link DiskProbe}. An unfinished fsync counts with the time that it has taken so far.
 *
 * @param current the longer of the last finished fsync and the unfinished one
 * @param worst the longest fsync within the probe's window
 * @param threshold the latency from which the disk is slow
 */
public record FsyncLatency(Duration current, Duration worst, Duration threshold) {

    /** The reading of a disk that is not probed. */
    public static final FsyncLatency NONE = new FsyncLatency(Duration.ZERO, Duration.ZERO, Duration.ofDays(1));

    /** An fsync that takes this many times the threshold counts as hung. By then, clients are timing out. */
    private static final int HUNG_FACTOR = 10;

    public boolean isSlow() {
        return current.compareTo(threshold) >= 0;
    }

    public boolean wasRecentlySlow() {
        return worst.compareTo(threshold) >= 0;
    }

    public boolean isHung() {
        return current.compareTo(threshold.multipliedBy(HUNG_FACTOR)) >= 0;
    }

    public Optional<String> problem() {
        return isSlow()
                ? Optional.of(
                        "the disk is slow or has stalled: an fsync has taken %d ms; check the device, its I/O limits and other programs that use it"
                                .formatted(current.toMillis()))
                : Optional.empty();
    }
}
