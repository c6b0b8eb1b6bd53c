package io.mq.core.broker.maintenance;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.AdvanceLogStartCommand;
import io.mq.core.command.Command;
import io.mq.core.command.DeleteSettledCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import io.mq.core.queue.QueueMaintenance;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.StateView;
import io.mq.core.storage.Retention;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Enforces retention in the shards that this node leads, by journaling a new start offset for each log. The next
 * checkpoint deletes the segment files.
 */
final class RetentionEnforcer {
    private static final Logger LOG = System.getLogger(RetentionEnforcer.class.getName());

    /**
     * The retention time of the {@code KEPT} side log. Before retention deletes a message that a queue group still
     * needs, the message is copied to that log. If the copy is still needed after this time, it is copied again to the
     * end of the side log, so that the old segment can be deleted.
     */
    private static final Duration KEPT_LOG_RETENTION = Duration.ofDays(1);

    private final Shards shards;
    private final BrokerMaintenance.Schedule defaults;
    private final QueueMaintenance queues;
    private final InstantSource clock;

    /** Accessed only by {@link #reviewHold}. */
    private boolean isHoldLogged;

    RetentionEnforcer(
            Shards shards, BrokerMaintenance.Schedule defaults, QueueMaintenance queues, InstantSource clock) {
        this.shards = shards;
        this.defaults = defaults;
        this.queues = queues;
        this.clock = clock;
    }

    void enforce() {
        SettledOffsets settled = new SettledOffsets(shards.state());
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading()) {
                for (Topic topic : shard.state().catalog().topics()) {
                    if (shard.state().retentionHold().covers(topic)) {
                        continue;
                    }
                    topic.logs()
                            .forEach(id -> shard.state().logs().find(id).ifPresent(log -> {
                                enforce(shard, topic, id, log);
                                deleteSettled(shard, id, log, settled.of(topic, id, log));
                            }));
                }
            }
        }
    }

    /**
     * Ends the {@link RetentionHold} if retention would delete no messages, and otherwise logs a warning once. The
     * restore command cannot decide this, because it knows neither when the node will start nor its default retention.
     */
    void reviewHold() {
        List<Shard> held = new RetentionHold(shards).heldShards();
        Optional<Topic> expiring = held.stream()
                .flatMap(
                        shard -> shard.state().catalog().topics().stream().filter(topic -> isSavedByHold(shard, topic)))
                .findFirst();
        if (expiring.isEmpty()) {
            // After a failure, the next review tries again.
            var unused = RetentionHold.end(
                    held.stream().filter(shard -> shard.leadership().isLeading()));
        } else if (!isHoldLogged) {
            isHoldLogged = true;
            LOG.log(
                    Level.WARNING,
                    "{0}. For example, topic ''{1}'' would lose messages",
                    RetentionHold.WARNING,
                    expiring.get().name());
        }
        if (held.isEmpty() && isHoldLogged) {
            isHoldLogged = false;
            LOG.log(Level.INFO, "Retention is no longer on hold");
        }
    }

    private boolean isSavedByHold(Shard shard, Topic topic) {
        return shard.state().retentionHold().covers(topic)
                && topic.logs()
                        .filter(id -> !id.isSide())
                        .anyMatch(id -> shard.state()
                                .logs()
                                .find(id)
                                .filter(log -> mayExpire(topic, id, log))
                                .isPresent());
    }

    private boolean mayExpire(Topic topic, PartitionId id, SegmentLog log) {
        try {
            return startOfPartition(topic, id, log) > log.start();
        } catch (IOException e) {
            // The age of the messages is unknown, so leave the decision to the operator.
            return true;
        }
    }

    private void enforce(Shard shard, Topic topic, PartitionId id, SegmentLog log) {
        try {
            long newStart = id.isSide() ? startOfSide(shard, id, log) : startOfPartition(topic, id, log);
            if (newStart > log.start()) {
                release(shard, id, log, newStart);
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "Retention of topic ''{0}'', partition {1}, will be retried: {2}",
                    topic.name(),
                    id.name(),
                    e);
        }
    }

    private void deleteSettled(Shard shard, PartitionId id, SegmentLog log, long settled) {
        if (settled <= log.start()) {
            return;
        }
        List<Backlog> users = shard.state().backlogs().using(id);
        if (users.stream().noneMatch(backlog -> isRedrivingFrom(id, backlog))) {
            submit(shard, id, new DeleteSettledCommand(id, settled));
            // A record that is still needed, such as an edited dead message's original, must not keep all later ones.
            queues.copyBeforeRetention(id, settled, users, () -> {});
        }
    }

    private void release(Shard shard, PartitionId id, SegmentLog log, long newStart) {
        List<Backlog> users = shard.state().backlogs().using(id);
        if (users.stream().anyMatch(backlog -> isRedrivingFrom(id, backlog))) {
            return;
        }
        // Advance the log start in two steps: now to the first message that a queue group still needs, and to newStart
        // after the needed messages have been copied to a side log. If newStart were requested right away, the log
        // would still stop at the first needed message, but the groups would already drop all their ready messages
        // below newStart.
        long free = Math.min(newStart, shard.state().logs().firstNeeded(id));
        if (free > log.start()) {
            advance(shard, id, free);
        }
        queues.copyBeforeRetention(id, newStart, users, () -> advance(shard, id, newStart));
    }

    /** Returns whether a running redrive may still need to read dead letters from this log. */
    private static boolean isRedrivingFrom(PartitionId log, Backlog backlog) {
        return backlog.id().partition().topicId() != log.topicId()
                && backlog.redriveProgress().state() == RedriveProgress.State.RUNNING;
    }

    private long startOfPartition(Topic topic, PartitionId id, SegmentLog log) throws IOException {
        TopicConfig config = topic.config();
        long newStart = Retention.newStart(
                log,
                config.retention().orElse(defaults.retention()),
                config.retentionBytes().orElse(defaults.retentionBytes()),
                clock.instant());
        return newStart > log.start() && config.lifetime().keepUnsettled().orElse(false)
                ? Math.min(newStart, firstUnsettled(topic, id))
                : newStart;
    }

    /**
     * Returns the lowest offset in the partition that some queue group has not settled.
     *
     * <p>Returns 0, so that retention deletes nothing, in two cases: no queue group reads the topic, or a queue group
     * reads the topic but has no offset in this partition yet.
     */
    private long firstUnsettled(Topic topic, PartitionId id) {
        StateView state = shards.state();
        return state.queueGroups().stream()
                .flatMap(group -> state
                        .offset(group, id)
                        .map(GroupOffset::offset)
                        .or(() -> Optional.of(0L).filter(all -> reads(group, topic)))
                        .stream())
                .min(Comparator.naturalOrder())
                .orElse(0L);
    }

    private boolean reads(String group, Topic topic) {
        return shards.state()
                .offsets(group)
                .anyMatch(offset -> offset.partition().topicId() == topic.id());
    }

    private long startOfSide(Shard shard, PartitionId id, SegmentLog log) throws IOException {
        long unneeded = Math.min(log.end(), shard.state().logs().firstNeeded(id));
        return id.equals(id.main().side(SideLogKind.KEPT))
                ? Math.max(
                        unneeded, Retention.newStart(log, KEPT_LOG_RETENTION, TopicConfig.UNLIMITED, clock.instant()))
                : unneeded;
    }

    private static void advance(Shard shard, PartitionId id, long newStart) {
        submit(shard, id, new AdvanceLogStartCommand(id, newStart));
    }

    private static void submit(Shard shard, PartitionId id, Command<?> command) {
        var unused = shard.journal()
                .submit(command)
                .thenRun(shard.data().checkpointer()::requestCheckpoint)
                .exceptionally(e -> {
                    LOG.log(Level.DEBUG, "Retention of {0} will be retried: {1}", id, e);
                    return null;
                });
    }
}
