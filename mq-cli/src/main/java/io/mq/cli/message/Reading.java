package io.mq.cli.message;

import java.time.Duration;
import java.util.Optional;

/**
 * What is to be read.
 *
 * @param partition empty for all
 * @param from holds where the group has committed nothing
 * @param exitsAtEnd whether it ends when there is no more, instead of waiting for new messages
 * @param timeout ends it when no message has come for so long
 */
public record Reading(
        String topic,
        Optional<String> group,
        Optional<Integer> partition,
        Position from,
        long messagesMax,
        boolean exitsAtEnd,
        Optional<Duration> timeout) {

    /** Everything that the topic holds now. */
    public static Reading whole(String topic) {
        return new Reading(
                topic, Optional.empty(), Optional.empty(), Position.EARLIEST, Long.MAX_VALUE, true, Optional.empty());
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
