package io.mq.cli.message;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Specifies which messages to consume and when to stop.
 *
 * @param partition the partition to read, or empty for all
 * @param from the start position for partitions without a committed offset
 * @param to the last position to read in each partition; applies only if {@code exitsAtEnd}
 * @param exitsAtEnd whether to stop after the existing messages instead of waiting for new ones
 * @param timeout how long to wait for a message before stopping
 */
public record ReadSpec(
        List<String> topics,
        Optional<String> group,
        Optional<Integer> partition,
        Position from,
        Position to,
        long messagesMax,
        boolean exitsAtEnd,
        Optional<Duration> timeout) {

    /** Enough for a node to restart. */
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

    /** Returns a specification that reads all messages currently in the topic. */
    public static ReadSpec whole(String topic) {
        return new ReadSpec(
                List.of(topic),
                Optional.empty(),
                Optional.empty(),
                Position.EARLIEST,
                Position.LATEST,
                Long.MAX_VALUE,
                true,
                Optional.empty());
    }

    /** Returns how long a reader that {@link #exitsAtEnd} waits for an unavailable node. */
    public Duration outageMax() {
        return timeout.filter(span -> span.compareTo(OUTAGE_MAX) < 0).orElse(OUTAGE_MAX);
    }

    boolean hasTimedOutSince(long nanos) {
        return timeout.filter(
                        span -> Duration.ofNanos(System.nanoTime() - nanos).compareTo(span) > 0)
                .isPresent();
    }

    boolean covers(int number) {
        return partition.isEmpty() || partition.get() == number;
    }
}
