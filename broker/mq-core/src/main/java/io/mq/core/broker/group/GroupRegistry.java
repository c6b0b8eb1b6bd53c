package io.mq.core.broker.group;

import io.mq.core.broker.shard.CatalogReconciler;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.Command;
import io.mq.core.command.group.DeleteGroupRecordCommand;
import io.mq.core.command.group.PutGroupRecordCommand;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.state.group.GroupRecords;
import io.mq.core.task.BackgroundTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores a {@code GroupRecord} (name, kind and creation time) in the catalog shard for each new consumer group, and
 * copies these records to the other shards.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GroupRegistry {

    private final Shards shards;
    private final InstantSource clock;
    private final BackgroundTask progress;
    private final BackgroundTask sweeping;
    private final CatalogReconciler<Command<Boolean>> reconciler;

    /** The records of the groups that had no offsets during the previous sweep. Accessed only by {@link #sweep}. */
    private Set<GroupRecord> emptyBefore = Set.of();

    public GroupRegistry(Shards shards, InstantSource clock) {
        this.shards = shards;
        this.clock = clock;
        this.progress = shards.tasks().add("the records of groups cannot be updated");
        this.sweeping = shards.tasks().add("the records of deleted groups cannot be removed");
        this.reconciler = new CatalogReconciler<>(shards, progress, this::missedCommands, this::submit);
    }

    /**
     * Creates the record for a new group in the background. Callers need not wait, because a group without a record
     * uses the default settings.
     */
    void register(String group) {
        Instant now = Instant.ofEpochMilli(clock.millis());
        submit(shards.catalog(), new PutGroupRecordCommand(new GroupRecord(group, GroupRecord.Kind.LOG, now)));
    }

    /**
     * Updates the shards that this node leads, so that their group records match the catalog's. Must be called
     * periodically, by one thread at a time.
     */
    public void propagate() {
        shards.others().stream().filter(shard -> shard.leadership().isLeading()).forEach(reconciler::reconcile);
    }

    private List<Command<Boolean>> missedCommands(Shard shard) {
        if (!shards.areLoaded()) {
            return List.of();
        }
        GroupRecords wanted = shards.catalog().state().groups();
        GroupRecords known = shard.state().groups();
        return Stream.<Command<Boolean>>concat(
                        known.all().filter(group -> !wanted.contains(group)).map(GroupRegistry::deletion),
                        wanted.all().filter(group -> !known.contains(group)).map(PutGroupRecordCommand::new))
                .toList();
    }

    /**
     * Deletes the records of groups that have no offsets left, for example because their topics were deleted. A new
     * group can also be without offsets for a moment, so a record is deleted only if two consecutive calls find no
     * offsets. Must not be called concurrently.
     */
    public void sweep() {
        Shard catalog = shards.catalog();
        // Delete nothing while a shard is installing a snapshot, because the shard's offsets are temporarily missing.
        boolean canSweep = catalog.leadership().isLeading() && shards.areLoaded();
        Set<GroupRecord> empty = catalog.state()
                .groups()
                .all()
                .filter(group -> canSweep && !shards.state().hasGroup(group.name()))
                .collect(Collectors.toSet());
        empty.stream()
                .filter(emptyBefore::contains)
                .forEach(group -> sweeping.start(
                        "group '" + group.name() + "'", () -> catalog.journal().submit(deletion(group))));
        emptyBefore = empty;
    }

    public void sweepOn(ScheduledExecutorService scheduler, Duration interval) {
        sweeping.repeat(scheduler, interval, this::sweep);
    }

    private static Command<Boolean> deletion(GroupRecord group) {
        return new DeleteGroupRecordCommand(group.name(), group.createdAt());
    }

    private void submit(Shard shard, Command<Boolean> command) {
        progress.start("shard " + shard.number(), () -> shard.journal().submit(command));
    }
}
