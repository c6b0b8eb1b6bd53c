package io.mq.core.message;

import java.time.Duration;
import java.util.Arrays;

/**
 * The kinds of side log that a partition can have. A side log is in the partition's shard and is encrypted with the
 * topic's key. Scheduled messages go to different side logs depending on their delay. Otherwise one message due next
 * year would prevent the deletion of segments full of short-delay messages. Stored by ordinal.
 */
public enum SideLogKind {
    /**
     * Holds edited messages. Also holds copies of messages that queue groups still need, so that retention can delete
     * the originals.
     */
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
