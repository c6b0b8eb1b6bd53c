package io.mq.core.broker.shard;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.journal.Journal;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Finishes an upgrade by raising the feature level (the version of the stored formats) of the shards that this node
 * leads. The level is raised once all nodes have supported the newest level for {@code mq.upgrade-delay}. Until then,
 * the previous mq version can still read all data, so any node can be rolled back. Older data is raised without
 * this wait, by {@link #raiseAtStartup} or a {@link LevelGate}.
 */
public final class FeatureLevelUpgrader {

    private static final Logger LOG = System.getLogger(FeatureLevelUpgrader.class.getName());

    /** Long enough to try a new version on one node first. */
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Shards shards;
    private final BackgroundTask task;
    private final IntPredicate isSupportedByAll;
    private final Duration delay;
    private final LongSupplier nanoClock;

    /**
     * For each shard that this node leads, the time since which all nodes have supported the newest feature level. The
     * upgrade delay counts from that time. Keyed by shard number.
     */
    private final Map<Integer, Long> supportedSince = new HashMap<>();

    /**
     * @param isSupportedByAll tests whether every node with a replica is reachable and supports a level
     * @param delay how long all nodes must support a level before it is raised
     */
    public FeatureLevelUpgrader(Shards shards, IntPredicate isSupportedByAll, Duration delay, LongSupplier nanoClock) {
        this.shards = shards;
        this.task = shards.tasks().add("the feature level cannot be raised");
        this.isSupportedByAll = isSupportedByAll;
        this.delay = delay;
        this.nanoClock = nanoClock;
    }

    /**
     * Raises the feature level of each shard that is ready for the upgrade. Must be called periodically, by one thread
     * at a time.
     */
    public void step() {
        for (Shard shard : shards.all()) {
            int level = shard.state().level().level();
            boolean isBehind = level < FeatureLevels.NEWEST;
            boolean isSupported = isBehind && isSupportedByAll.test(FeatureLevels.NEWEST);
            if (isBehind && !isSupported) {
                // Followers report this too, because the leader may be the node with the older version.
                task.skipped(
                        "shard " + shard.number(),
                        level,
                        WAIT_MAX,
                        "a node is absent or runs an older version; find it with 'mq cluster describe', and start, upgrade or remove it");
            }
            if (!isSupported || !shard.leadership().isLeading()) {
                supportedSince.remove(shard.number());
                continue;
            }
            long now = nanoClock.getAsLong();
            long since = supportedSince.computeIfAbsent(shard.number(), number -> now);
            if (now - since >= delay.toNanos() || shards.catalog().hasLevel(FeatureLevels.NEWEST)) {
                task.start(
                        "shard " + shard.number(), () -> raise(shard.number(), shard.journal(), FeatureLevels.NEWEST));
            }
        }
        task.endRun();
    }

    /**
     * Raises data that is older than the previous release's, and waits. Only for a node that is not in a cluster.
     *
     * @throws StartupException if the change cannot be journaled
     */
    public void raiseAtStartup() {
        if (shards.haveLevel(FeatureLevels.OLDEST_WRITTEN)) {
            return;
        }
        try {
            raise().join();
        } catch (CompletionException e) {
            throw new StartupException(
                    Failures.hasReason(e, Reason.DISK_FULL)
                            ? StartupFailure.DISK_FULL
                            : StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "cannot upgrade the data of an older release: "
                            + Failures.cause(e).getMessage(),
                    e);
        }
    }

    /** Raises the feature level immediately. Only for a node that is not in a cluster. */
    public CompletableFuture<Void> raise() {
        return raise(0, shards.catalog().journal(), FeatureLevels.NEWEST);
    }

    static CompletableFuture<Void> raise(int shard, Journal journal, int level) {
        return journal.submit(new RaiseLevelCommand(level))
                .thenAccept(reached -> LOG.log(
                        Level.INFO,
                        "Shard {0} has feature level {1}: versions of mq that do not support this level can no longer be started with this data",
                        shard,
                        reached));
    }
}
