package io.mq.core.message;

import java.time.Duration;
import java.util.Arrays;

/**
 * The side logs that a partition may have, in its shard and under its topic's key. Scheduled messages lie by how long they wait,
 * so that one for next year keeps no disk for those of the next minute. Stored by position.
 */
public enum Lane {
    /** Copies of what queue groups still need when retention comes, and edited messages. */
    KEPT(Duration.ZERO),
    MINUTE(Duration.ofMinutes(1)),
    HOUR(Duration.ofHours(1)),
    DAY(Duration.ofDays(1)),
    MONTH(Duration.ofDays(31)),
    YEAR(Duration.ofDays(366));

    /** How many there is room for in the number of a {@link PartitionId}. */
    static final int MAX = 16;

    private final Duration delayMax;

    Lane(Duration delayMax) {
        this.delayMax = delayMax;
    }

    public Duration delayMax() {
        return delayMax;
    }

    /** @param log a side log */
    public static Lane of(PartitionId log) {
        return Arrays.stream(values())
                .filter(lane -> log.main().side(lane).equals(log))
                .findAny()
                .orElseThrow();
    }

    /** @param delay more than zero */
    public static Lane of(Duration delay) {
        return Arrays.stream(values())
                .filter(lane -> delay.compareTo(lane.delayMax) <= 0)
                .findFirst()
                .orElse(YEAR);
    }
}
