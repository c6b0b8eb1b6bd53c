package io.mq.core.broker;

import io.mq.batch.Partitioner;
import io.mq.core.command.Levels;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * All shards of a node, and what they hold as one. A node without a cluster has one.
 *
 * <p>Safe for use by any thread.
 */
final class Shards {

    private final List<Shard> all;
    private final StateView state;
    private final boolean hasOthers;

    /** Remembered, since a shard has no level while its state is replaced by another node's. */
    private volatile boolean spreadsReaders;

    /** @param hasOthers whether other nodes keep the same shards */
    Shards(List<Shard> all, boolean hasOthers) {
        this.all = List.copyOf(all);
        this.state = new StateView(all.stream().map(Shard::state).toList());
        this.hasOthers = hasOthers;
    }

    List<Shard> all() {
        return all;
    }

    int count() {
        return all.size();
    }

    /** The one that has the catalog. */
    Shard catalog() {
        return all.get(0);
    }

    /** Those without the catalog: they have to be told of what is in it. */
    List<Shard> others() {
        return all.subList(1, all.size());
    }

    /** The one that holds a partition. */
    Shard of(Topic topic, int partition) {
        return all.get(topic.shardOf(partition));
    }

    /**
     * The one whose leader serves readers of this name, and knows the members of a group that has it. Clients reckon it, too:
     * proto/mq_admin.proto tells them how.
     */
    Shard home(String name) {
        return spreadsReaders() ? all.get(Partitioner.homeOf(name, all.size())) : catalog();
    }

    /** Whether all shards' leaders serve readers; else that of the catalog does, which older versions of mq rely on. */
    boolean spreadsReaders() {
        if (!spreadsReaders && all.size() > 1 && haveLevel(Levels.SCALE_OUT)) {
            spreadsReaders = true;
        }
        return spreadsReaders;
    }

    boolean haveLevel(int level) {
        return all.stream().allMatch(shard -> shard.hasLevel(level));
    }

    StateView state() {
        return state;
    }

    /** Completes when this node has applied everything that was committed before; fails where a shard commits nothing. */
    CompletableFuture<Void> caughtUp() {
        return caughtUp(all);
    }

    /** Like {@link #caughtUp()}, for the shard that holds a partition. */
    CompletableFuture<Void> caughtUp(Topic topic, int partition) {
        return caughtUp(List.of(of(topic, partition)));
    }

    /** Like {@link #caughtUp()}, for some shards. */
    CompletableFuture<Void> caughtUp(Collection<Shard> some) {
        return hasOthers ? passBarriers(some) : CompletableFuture.completedFuture(null);
    }

    /** Completes when everything has been applied that this node has submitted before; fails as {@link #caughtUp()} does. */
    CompletableFuture<Void> passBarriers() {
        return passBarriers(all);
    }

    private static CompletableFuture<Void> passBarriers(Collection<Shard> some) {
        return CompletableFuture.allOf(
                some.stream().map(shard -> shard.barriers().pass()).toArray(CompletableFuture[]::new));
    }

    /**
     * Does something with a topic that this node may not have heard of yet, though another one has answered that it is
     * there.
     */
    <T> CompletableFuture<T> withTopic(String name, Function<Topic, CompletableFuture<T>> action) {
        return withPartition(name, 0, action);
    }

    /** The same where this node may not have heard yet that a partition was added. */
    <T> CompletableFuture<T> withPartition(String name, int partition, Function<Topic, CompletableFuture<T>> action) {
        Optional<Topic> known = state.topic(name).filter(topic -> partition < topic.partitions());
        return known.isPresent() || all.size() == 1
                ? action.apply(known.orElseGet(() -> state.requireTopic(name)))
                : caughtUp().thenCompose(done -> action.apply(state.requireTopic(name)));
    }
}
