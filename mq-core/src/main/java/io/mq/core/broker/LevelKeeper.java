package io.mq.core.broker;

import io.mq.core.command.Levels;
import io.mq.core.command.RaiseLevelCommand;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Raises the feature level of the shards that this node leads when all nodes have known the newest one for a while. Until
 * then nothing is written that the version before could not read, and each node may go back to it.
 */
final class LevelKeeper {

    private static final Logger LOG = System.getLogger(LevelKeeper.class.getName());

    private final Shards shards;
    private final IntPredicate isKnownToAll;
    private final Duration delay;
    private final int requiredLevel;
    private final LongSupplier nanoClock;

    /** Since when all nodes have known the newest level, by the number of a shard that this node leads. */
    private final Map<Integer, Long> knownSince = new HashMap<>();

    /**
     * @param isKnownToAll whether every node that keeps a replica is there and knows a level
     * @param delay for how long that has to be so; nothing is waited for where nothing is stored
     * @param requiredLevel the level that this node's settings need; a shard below it is raised without the delay
     */
    LevelKeeper(Shards shards, IntPredicate isKnownToAll, Duration delay, int requiredLevel, LongSupplier nanoClock) {
        this.shards = shards;
        this.isKnownToAll = isKnownToAll;
        this.delay = delay;
        this.requiredLevel = requiredLevel;
        this.nanoClock = nanoClock;
    }

    /** Looks whether it is time; to be called again and again, by one thread at a time. */
    void step() {
        for (Shard shard : shards.all()) {
            boolean isDue = shard.state().level().level() < Levels.NEWEST
                    && shard.leadership().isLeading()
                    && isKnownToAll.test(Levels.NEWEST);
            if (!isDue) {
                knownSince.remove(shard.number());
                continue;
            }
            long now = nanoClock.getAsLong();
            long since = knownSince.computeIfAbsent(shard.number(), number -> now);
            if (now - since >= delay.toNanos()
                    || !shard.hasLevel(requiredLevel)
                    || shards.catalog().state().isNew()
                    || shards.catalog().hasLevel(Levels.NEWEST)) {
                knownSince.remove(shard.number());
                var unused = raise(shard).exceptionally(e -> {
                    LOG.log(Level.DEBUG, "The feature level is raised later: {0}", e.toString());
                    return null;
                });
            }
        }
    }

    /** A new cluster whose first topic came before a {@link #step} would wait as long as an upgraded one. Never fails. */
    CompletableFuture<Void> raiseIfNew() {
        Shard catalog = shards.catalog();
        boolean isDue = catalog.state().isNew()
                && !shards.haveLevel(Levels.NEWEST)
                && catalog.leadership().isLeading()
                && isKnownToAll.test(Levels.NEWEST);
        return CompletableFuture.allOf(shards.all().stream()
                        .filter(shard -> isDue && !shard.hasLevel(Levels.NEWEST))
                        .map(LevelKeeper::raise)
                        .toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null);
    }

    /** Raises it at once, on a node that has no others. */
    CompletableFuture<Integer> raise() {
        return raise(shards.catalog());
    }

    private static CompletableFuture<Integer> raise(Shard shard) {
        return shard.journal().submit(new RaiseLevelCommand(Levels.NEWEST)).thenApply(level -> {
            LOG.log(
                    Level.INFO,
                    "Shard {0} has feature level {1}: versions of mq that do not know it can no longer be started with this data",
                    shard.number(),
                    level);
            return level;
        });
    }
}
