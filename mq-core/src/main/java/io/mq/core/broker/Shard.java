package io.mq.core.broker;

import io.mq.core.cluster.Leadership;
import io.mq.core.journal.Journal;
import io.mq.core.state.ShardState;

/**
 * A shard, as this node has it: commands for it may be submitted here whoever leads it.
 *
 * @param number from 0 on; the first is the catalog's
 * @param journal where commands for it are submitted
 */
record Shard(int number, ShardData data, Journal journal, Leadership leadership, Barriers barriers) {

    Shard(int number, ShardData data, Leadership leadership) {
        this(number, data, data.journal(), leadership, new Barriers(data.journal()));
    }

    ShardState state() {
        return data.state();
    }

    /** Whether all nodes know a version of mq that has this {@linkplain io.mq.core.command.Levels feature level}. */
    boolean hasLevel(int level) {
        return state().featureLevel() >= level;
    }
}
