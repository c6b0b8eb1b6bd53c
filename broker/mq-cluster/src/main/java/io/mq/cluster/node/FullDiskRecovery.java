package io.mq.cluster.node;

import io.mq.cluster.ratis.ShardReplica;
import io.mq.cluster.shard.ShardComponents;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Closes a Raft log that a full disk has stopped, and reopens it when there is space. Deletions need the log too, so
 * this may use a part of the reserve file. Confined to one thread.
 */
final class FullDiskRecovery {

    static final String PROBLEM =
            "this node has stopped replicating, because its disk is too full for the Raft log; remove other programs' files or enlarge the disk, and the node resumes by itself";

    private static final Logger LOG = System.getLogger(FullDiskRecovery.class.getName());

    /** Gives the program that has filled the disk time to fail, before it could take the reserve too. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final ShardComponents components;
    private final LongSupplier nanoClock;
    private OptionalLong closedNanos = OptionalLong.empty();

    FullDiskRecovery(ShardComponents components, LongSupplier nanoClock) {
        this.components = components;
        this.nanoClock = nanoClock;
    }

    /** Runs one step, and returns whether the log still waits for space. */
    boolean step() throws IOException {
        ShardReplica replica = components.replica();
        if (!replica.isOutOfSpace()) {
            return false;
        }
        if (closedNanos.isEmpty()) {
            LOG.log(Level.ERROR, "Shard {0}: {1}", replica.shard(), PROBLEM);
            closedNanos = OptionalLong.of(nanoClock.getAsLong());
            replica.suspend();
        }
        if (nanoClock.getAsLong() - closedNanos.getAsLong() < DELAY.toNanos()
                || components.fetcher().isFetching()) {
            return true;
        }
        if (!replica.hasSpaceToReopen()) {
            components.data().requestReserve();
            return true;
        }
        LOG.log(Level.INFO, "Reopening the Raft log of shard {0}: the disk has space again", replica.shard());
        closedNanos = OptionalLong.empty();
        replica.reopen();
        return replica.isOutOfSpace();
    }
}
