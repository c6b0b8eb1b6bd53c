package io.mq.core.broker.shard;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Finishes an upgrade by raising the feature level (the version of the stored formats) of the shards that this node
 * leads. The level is raised once all nodes have supported the newest level for {@code mq.upgrade-delay}. Until then,
 * the previous mq version can still read all data, so any node can be rolled back.
 */
public final class FeatureLevelUpgrader {

    private static final Logger LOG = System.getLogger(FeatureLevelUpgrader.class.getName());

    /** Long enough to try a new version on one node first. */
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Shards shards;
    private final BackgroundTask task;
    private final IntPredicate isSupportedByAll;
    private final Duration delay;
    private final int requiredLevel;
    private final LongSupplier nanoClock;

    /**
     * For each shard that this node leads, the time since which all nodes have supported the newest feature level. The
     * upgrade delay counts from that time. Keyed by shard number.
     */
    private final Map<Integer, Long> supportedSince = new HashMap<>();

    /**
     * @param isSupportedByAll tests whether every node with a replica is reachable and supports a level
     * @param delay how long all nodes must support a level before it is raised; ignored while no data is stored
     * @param requiredLevel the level that this node's settings need; a shard below it is raised without the delay
     */
    public FeatureLevelUpgrader(
            Shards shards, IntPredicate isSupportedByAll, Duration delay, int requiredLevel, LongSupplier nanoClock) {
        this.shards = shards;
        this.task = shards.tasks().add("the feature level cannot be raised");
        this.isSupportedByAll = isSupportedByAll;
        this.delay = delay;
        this.requiredLevel = requiredLevel;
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
            if (now - since >= delay.toNanos()
                    || !shard.hasLevel(requiredLevel)
                    || shards.catalog().state().isNew()
                    || shards.catalog().hasLevel(FeatureLevels.NEWEST)) {
                task.start("shard " + shard.number(), () -> raise(shard));
            }
        }
        task.endRun();
    }

    /**
     * Raises the feature level without the upgrade delay if the cluster has never had a topic. Called before a topic is
     * created, which is the last chance to skip the delay. The periodic {@link #step} does the same, but may not have
     * run yet. The returned future never fails.
     */
    public CompletableFuture<Void> raiseIfNew() {
        Shard catalog = shards.catalog();
        boolean isLeading = catalog.leadership().isLeading();
        if (!catalog.state().isNew() || shards.haveLevel(FeatureLevels.NEWEST) || (!isLeading && shards.count() == 1)) {
            return CompletableFuture.completedFuture(null);
        }
        // With several shards, followers create topics too. A follower's catalog may look new only because it lags.
        CompletableFuture<Void> caughtUp =
                isLeading ? CompletableFuture.completedFuture(null) : shards.caughtUp(List.of(catalog));
        return caughtUp.thenCompose(done -> raiseAllIfNew()).exceptionally(failure -> null);
    }

    private CompletableFuture<Void> raiseAllIfNew() {
        boolean isDue = shards.catalog().state().isNew() && isSupportedByAll.test(FeatureLevels.NEWEST);
        return CompletableFuture.allOf(shards.all().stream()
                .filter(shard -> isDue && !shard.hasLevel(FeatureLevels.NEWEST))
                .map(FeatureLevelUpgrader::raise)
                .toArray(CompletableFuture[]::new));
    }

    /** Raises the feature level immediately. Only for a node that is not in a cluster. */
    public CompletableFuture<Integer> raise() {
        return raise(shards.catalog());
    }

    private static CompletableFuture<Integer> raise(Shard shard) {
        return shard.journal()
                .submit(new RaiseLevelCommand(FeatureLevels.NEWEST))
                .thenApply(level -> {
                    LOG.log(
                            Level.INFO,
                            "Shard {0} has feature level {1}: versions of mq that do not support this level can no longer be started with this data",
                            shard.number(),
                            level);
                    return level;
                });
    }
}
