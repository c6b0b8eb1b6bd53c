package io.mq.core.delivery;

import io.mq.core.message.topic.Topic;
import java.util.concurrent.CompletableFuture;

/**
 * Stores a new generation when a partition is assigned to a group member. Later commits from previous owners are
 * rejected.
 *
 * <p>Thread-safe, and may be called while holding locks. The future may complete on another thread, and its callbacks
 * must not block.
 */
@FunctionalInterface
public interface GroupAssigner {

    /**
     * Stores the next generation of a partition.
     *
     * @param after the last generation that the caller knows, or 0 if none
     * @return the new generation, which is greater than all earlier ones; fails if it could not be committed
     */
    CompletableFuture<Long> assign(String group, Topic topic, int partition, long after);

    /** Returns whether the partition's shard cannot commit, while another shard can. */
    default boolean isUnavailable(Topic topic, int partition) {
        return false;
    }
}
