package io.mq.core.broker.shard;

import io.mq.core.command.Command;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.journal.JournalErrors;
import io.mq.core.message.PartitionId;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks that the feature level and the metadata memory admit all commands of an operation, before the first is
 * submitted. Nothing stays reserved, so a concurrent request can still take the room. Confined to one thread.
 */
public final class DryRun {

    /** Stands for a partition of a topic that does not exist yet. Topic ids start at 1. */
    private static final PartitionId NEW_PARTITION = new PartitionId(0, 0);

    private final Shards shards;
    private final List<Runnable> releases = new ArrayList<>();

    private DryRun(Shards shards) {
        this.shards = shards;
    }

    /** @throws BrokerException the error with which a journal would refuse one of the steps */
    public static void check(Shards shards, Consumer<DryRun> steps) {
        DryRun run = new DryRun(shards);
        try {
            steps.accept(run);
        } finally {
            run.releases.forEach(Runnable::run);
        }
    }

    public void submit(Shard shard, Command<?> command) {
        int level = shard.state().featureLevel();
        if (level < command.requiredLevel()) {
            throw JournalErrors.belowLevel(level, command.requiredLevel());
        }
        if (shard.journal() instanceof BudgetedJournal journal) {
            var reserved = journal.metadata().admit(shard.state(), command);
            releases.add(() -> reserved.complete(false));
        }
    }

    public void submitToCatalog(Command<?> command) {
        submit(shards.catalog(), command);
    }

    /** Adds a group's settings, unless they are stored already. */
    public void configure(String group, GroupSettings settings) {
        Optional<GroupSettings> before = shards.catalog().state().groups().settings(group);
        if (!before.equals(Optional.of(settings))) {
            submitToCatalog(new ConfigureGroupCommand(group, before, settings, 0));
        }
    }

    /** Adds the offsets that a group lacks in a topic. */
    public void begin(String group, Topic topic) {
        for (int partition = 0; partition < topic.partitions(); partition++) {
            submit(shards.of(topic, partition), firstOffset(group, topic.partition(partition)));
        }
    }

    /** Adds a topic with one partition, and the offset of the group with the same name. */
    public void createQueueTopic(String name) {
        submitToCatalog(new CreateTopicCommand(name, 1, TopicConfig.DEFAULTS, 0, Instant.EPOCH));
        submitToCatalog(firstOffset(name, NEW_PARTITION));
    }

    private static CommitOffsetCommand firstOffset(String group, PartitionId partition) {
        return new CommitOffsetCommand(group, partition, 0, "", Instant.EPOCH);
    }
}
