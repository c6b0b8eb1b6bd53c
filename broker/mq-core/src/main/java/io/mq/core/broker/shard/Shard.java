package io.mq.core.broker.shard;

import io.mq.core.cluster.Leadership;
import io.mq.core.journal.Journal;
import io.mq.core.state.ShardState;

/**
 * This node's replica of a shard. Commands can be submitted to it even if another node is the leader.
 *
 * @param number the zero-based shard number; shard 0 holds the catalog
 * @param journal the journal to which the shard's commands are submitted
 */
public record Shard(int number, ShardData data, Journal journal, Leadership leadership, Barriers barriers) {

    public Shard(int number, ShardData data, Leadership leadership) {
        this(number, data, data.journal(), leadership, new Barriers(data.journal()));
    }

    public ShardState state() {
        return data.state();
    }

    /**
     * Returns whether the shard has reached the given {@linkplain io.mq.core.command.FeatureLevels feature level}, which
     * implies that all nodes support that level.
     */
    public boolean hasLevel(int level) {
        return state().featureLevel() >= level;
    }
}
