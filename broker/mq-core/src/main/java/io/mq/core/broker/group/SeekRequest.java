package io.mq.core.broker.group;

import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.delivery.StartPosition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request to move a consumer group's offsets.
 *
 * @param partition the partition to seek in; empty for all partitions of the topic
 * @param to the position at which the group should continue
 * @param isDryRun whether to return the result without changing any offsets
 * @param skipsUnsettled whether a queue group drops its unsettled messages before the position, as it always does for
 *     {@link StartPosition#LATEST}
 * @param planned the result of a dry run, whose offsets are used instead of resolving the position again
 */
public record SeekRequest(
        String group,
        String topic,
        OptionalInt partition,
        StartPosition to,
        boolean isDryRun,
        boolean skipsUnsettled,
        Optional<List<Sought>> planned) {

    public SeekRequest(String group, String topic, OptionalInt partition, StartPosition to, boolean isDryRun) {
        this(group, topic, partition, to, isDryRun, false);
    }

    public SeekRequest(
            String group,
            String topic,
            OptionalInt partition,
            StartPosition to,
            boolean isDryRun,
            boolean skipsUnsettled) {
        this(group, topic, partition, to, isDryRun, skipsUnsettled, Optional.empty());
    }

    public SeekRequest asDryRun() {
        return new SeekRequest(group, topic, partition, to, true, skipsUnsettled);
    }

    public SeekRequest asPlanned(List<Sought> dryRun) {
        return new SeekRequest(group, topic, partition, to, false, skipsUnsettled, Optional.of(dryRun));
    }
}
