package io.mq.core.state.part;

import io.mq.core.message.topic.Topic;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.io.IOException;

/**
 * A part of a shard's state. Each part owns its data, the handlers of the commands that change the data, and its
 * checkpoint tables. Only the state machine thread may call the methods of this interface, but any thread may use a
 * part's read methods.
 */
public interface StatePart {

    /** Registers the handlers for this part's commands. */
    void addHandlers(CommandHandlers handlers);

    /** Loads this part's data from a checkpoint. The part must be empty. */
    void load(StateImage image) throws IOException;

    /** Reports to {@code delta} how each of this part's tables has changed since the last call. */
    void takeChanges(StateDelta.Builder delta);

    /** Removes all of this part's data, and deletes its files. */
    void clear() throws IOException;

    /** Prepares a topic's new partitions, from {@code firstPartition} on. Called before they become visible. */
    default void addPartitions(Topic topic, int firstPartition) throws IOException {}

    /** Applies the settings of a new, changed or loaded topic. */
    default void topicChanged(Topic topic) {}

    /** Removes this part's data for a deleted topic. */
    void removeTopic(Topic topic);
}
