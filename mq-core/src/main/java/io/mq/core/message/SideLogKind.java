package io.mq.core.message;

import java.time.Duration;
import java.util.Arrays;

/**
 * The kinds of side log that a partition can have. A side log is in the partition's shard and is encrypted with the
 * topic's key. Scheduled messages are split by delay, so that a message due next year does not keep the segments of
 * short-delay messages on disk. Stored by ordinal.
 */
public enum SideLogKind {
    /** Holds edited messages, and copies of messages that queue groups still need after retention deletes them. */
    KEPT(Duration.ZERO),
    MINUTE(Duration.ofMinutes(1)),
    HOUR(Duration.ofHours(1)),
    DAY(Duration.ofDays(1)),
    MONTH(Duration.ofDays(31)),
    YEAR(Duration.ofDays(366));

    /** The number of side logs per partition that a {@link PartitionId} can encode. */
    static final int MAX = 16;

    private final Duration delayMax;

    SideLogKind(Duration delayMax) {
        this.delayMax = delayMax;
    }

    public Duration delayMax() {
        return delayMax;
    }

    /** Returns the kind of the given side log. */
    public static SideLogKind of(PartitionId log) {
        return Arrays.stream(values())
                .filter(sideLogKind -> log.main().side(sideLogKind).equals(log))
                .findAny()
                .orElseThrow();
    }

    /** Returns the side log for messages scheduled with the given delay, which must be positive. */
    public static SideLogKind of(Duration delay) {
        return Arrays.stream(values())
                .filter(sideLogKind -> delay.compareTo(sideLogKind.delayMax) <= 0)
                .findFirst()
                .orElse(YEAR);
    }
}
