package io.mq.core.broker;

import io.mq.core.command.AdvanceLogStartCommand;
import io.mq.core.message.Lane;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import io.mq.core.queue.QueueKeeper;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.StateView;
import io.mq.core.storage.Retention;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;

/** Journals how much of each log may go, in the shards that this node leads; the files follow with the next checkpoint. */
final class RetentionKeeper {
    private static final Logger LOG = System.getLogger(RetentionKeeper.class.getName());

    /** What queues still need of copies that are so old is copied once more, so that the rest can go. */
    private static final Duration KEPT_COPIES = Duration.ofDays(1);

    private final Shards shards;
    private final Upkeep.Schedule defaults;
    private final QueueKeeper queues;
    private final InstantSource clock;

    RetentionKeeper(Shards shards, Upkeep.Schedule defaults, QueueKeeper queues, InstantSource clock) {
        this.shards = shards;
        this.defaults = defaults;
        this.queues = queues;
        this.clock = clock;
    }

    void enforce() {
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading()) {
                for (Topic topic : shard.state().catalog().topics()) {
                    topic.logs()
                            .forEach(id ->
                                    shard.state().logs().find(id).ifPresent(log -> enforce(shard, topic, id, log)));
                }
            }
        }
    }

    private void enforce(Shard shard, Topic topic, PartitionId id, SegmentLog log) {
        try {
            long newStart = id.isSide() ? startOfSide(shard, id, log) : startOfPartition(topic, id, log);
            if (newStart > log.start()) {
                advance(shard, id, newStart);
                queues.clear(id, newStart, shard.state().backlogs().using(id), () -> advance(shard, id, newStart));
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "Retention of topic ''{0}'', partition {1}, put off: {2}",
                    topic.name(),
                    id.name(),
                    e);
        }
    }

    private long startOfPartition(Topic topic, PartitionId id, SegmentLog log) throws IOException {
        TopicConfig config = topic.config();
        long newStart = Retention.newStart(
                log,
                config.retention().orElse(defaults.retention()),
                config.retentionBytes().orElse(defaults.retentionBytes()),
                clock.instant());
        if (!config.lifetime().keepUnsettled().orElse(false)) {
            return newStart;
        }
        StateView state = shards.state();
        return state.queueGroups().stream()
                .flatMap(group -> state.offset(group, id).stream())
                .mapToLong(GroupOffset::offset)
                .reduce(newStart, Math::min);
    }

    private long startOfSide(Shard shard, PartitionId id, SegmentLog log) throws IOException {
        long unneeded = Math.min(log.end(), shard.state().logs().firstNeeded(id));
        return id.equals(id.main().side(Lane.KEPT))
                ? Math.max(unneeded, Retention.newStart(log, KEPT_COPIES, TopicConfig.UNLIMITED, clock.instant()))
                : unneeded;
    }

    private static void advance(Shard shard, PartitionId id, long newStart) {
        var unused = shard.journal()
                .submit(new AdvanceLogStartCommand(id, newStart))
                .thenRun(shard.data().checkpointer()::want)
                .exceptionally(e -> {
                    LOG.log(Level.DEBUG, "Retention of {0} put off: {1}", id, e);
                    return null;
                });
    }
}
