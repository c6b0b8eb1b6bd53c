package io.mq.core.delivery;

import io.mq.core.message.topic.Topic;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Stores the start offsets of consumer groups. Each partition's start offset is chosen once, regardless of which member
 * reads the partition later.
 *
 * <h2>Durability</h2>
 *
 * A start offset is stored as an ordinary committed offset before its partition is passed to {@code onStored}.
 *
 * <h2>Threads</h2>
 *
 * Thread-safe, and may be called while holding locks. Callbacks run on other threads and must not block.
 *
 * <h2>Failure</h2>
 *
 * If a call fails, the offsets that it has already stored remain. Repeating the call stores the rest.
 */
public interface GroupStarts {

    /**
     * Stores a start offset in each partition of the topic where the group has no offset. Messages appended after this
     * call are never skipped.
     *
     * @param start the start position to use if the group has no offset in any partition of the topic
     * @param onStored receives the partitions in which the group has an offset, possibly in several calls
     * @return a future that completes when the group has an offset in every partition
     */
    CompletableFuture<Void> begin(
            String group, Topic topic, StartPosition start, Consumer<Collection<Integer>> onStored);
}
