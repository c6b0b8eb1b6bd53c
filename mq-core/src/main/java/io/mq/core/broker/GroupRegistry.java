package io.mq.core.broker;

import io.mq.core.command.Command;
import io.mq.core.command.DeleteGroupRecordCommand;
import io.mq.core.command.Levels;
import io.mq.core.command.PutGroupRecordCommand;
import io.mq.core.message.GroupRecord;
import io.mq.core.state.GroupRecords;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives each new consumer group a record in the catalog, and has the other shards follow the catalog's records.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
final class GroupRegistry {

    private static final Logger LOG = System.getLogger(GroupRegistry.class.getName());

    private final Shards shards;
    private final InstantSource clock;

    /** Records whose groups had no offsets at the last sweep. Confined to the sweeps. */
    private Set<GroupRecord> emptyBefore = Set.of();

    GroupRegistry(Shards shards, InstantSource clock) {
        this.shards = shards;
        this.clock = clock;
    }

    /** Nobody waits for the record: a group without one has the defaults. */
    void register(String group) {
        if (shards.catalog().hasLevel(Levels.SCALE_OUT)) {
            Instant now = Instant.ofEpochMilli(clock.millis());
            submit(shards.catalog(), new PutGroupRecordCommand(new GroupRecord(group, GroupRecord.Kind.LOG, now)));
        }
    }

    /** Tells the shards that this node leads how their records differ from the catalog's; to be called now and then. */
    void spread() {
        GroupRecords wanted = shards.catalog().state().groups();
        for (Shard shard : shards.others()) {
            if (shard.leadership().isLeading() && shards.haveLevel(Levels.SCALE_OUT)) {
                GroupRecords known = shard.state().groups();
                known.all().filter(group -> !wanted.contains(group)).forEach(group -> delete(shard, group));
                wanted.all()
                        .filter(group -> !known.contains(group))
                        .forEach(group -> submit(shard, new PutGroupRecordCommand(group)));
            }
        }
    }

    /**
     * Deletes the records of groups that have gone with their topics. A new group may have its record before its offsets, so it
     * takes two sweeps; to be called by one thread at a time.
     */
    void sweep() {
        Shard catalog = shards.catalog();
        // A shard whose state is being replaced has neither its level nor its offsets.
        boolean canTell = catalog.leadership().isLeading() && shards.haveLevel(Levels.SCALE_OUT);
        Set<GroupRecord> empty = catalog.state()
                .groups()
                .all()
                .filter(group -> canTell && !shards.state().hasGroup(group.name()))
                .collect(Collectors.toSet());
        empty.stream().filter(emptyBefore::contains).forEach(group -> delete(catalog, group));
        emptyBefore = empty;
    }

    private static void delete(Shard shard, GroupRecord group) {
        submit(shard, new DeleteGroupRecordCommand(group.name(), group.createdAt()));
    }

    private static void submit(Shard shard, Command<Boolean> command) {
        var unused = shard.journal().submit(command).exceptionally(failure -> {
            LOG.log(Level.DEBUG, "Shard {0} has not taken {1}: {2}", shard.number(), command, failure);
            return false;
        });
    }
}
