package io.mq.core.broker.shard;

import io.mq.core.task.BackgroundTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Repairs a shard's copies of catalog entries. A copy can also differ because it is newer than this node's replica of
 * the catalog. A difference is therefore repaired only if it is the same before and after a barrier in the catalog.
 *
 * <p>Non-blocking. Only one thread at a time may use it.
 *
 * @param <D> a difference, which is compared with {@code equals}
 */
public final class CatalogReconciler<D> {

    private final Shards shards;
    private final BackgroundTask task;
    private final Function<Shard, List<D>> differences;
    private final BiConsumer<Shard, D> repair;

    /** The latest comparison of each shard, by shard number. */
    private final Map<Integer, CompletableFuture<Void>> comparisons = new HashMap<>();

    public CatalogReconciler(
            Shards shards, BackgroundTask task, Function<Shard, List<D>> differences, BiConsumer<Shard, D> repair) {
        this.shards = shards;
        this.task = task;
        this.differences = differences;
        this.repair = repair;
    }

    /** Starts to compare a shard with the catalog, unless its previous comparison is still running. */
    public void reconcile(Shard shard) {
        CompletableFuture<Void> previous = comparisons.get(shard.number());
        if (previous != null && !previous.isDone()) {
            return;
        }
        Set<D> before = Set.copyOf(differences.apply(shard));
        if (!before.isEmpty()) {
            String item = "the comparison of shard " + shard.number() + " with the catalog";
            comparisons.put(shard.number(), task.track(item, () -> repairRemaining(shard, before)));
        }
    }

    private CompletableFuture<Void> repairRemaining(Shard shard, Set<D> before) {
        return shards.caughtUp(List.of(shards.catalog()))
                .thenRun(() -> differences.apply(shard).stream()
                        .filter(before::contains)
                        .forEach(difference -> repair.accept(shard, difference)));
    }
}
