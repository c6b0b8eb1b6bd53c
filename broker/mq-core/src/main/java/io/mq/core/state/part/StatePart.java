package io.mq.core.state.part;

import io.mq.core.message.topic.Topic;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.util.List;

/**
 * A part of a shard's state. Each part owns its data, the handlers of the commands that change the data, and its
 * checkpoint tables. Only the state machine thread may call the methods of this interface, but any thread may use a
 * part's read methods.
 */
public interface StatePart {

    /** Returns the tables that the default methods load, checkpoint and clear. */
    default List<Rows<?, ?>> tables() {
        return List.of();
    }

    /** Registers the handlers for this part's commands. */
    default void addHandlers(CommandHandlers handlers) {}

    /** Loads this part's data from a checkpoint. The part must be new or {@linkplain #clear cleared}. */
    default void load(StateImage image) throws IOException {
        tables().forEach(table -> table.load(image));
    }

    /** Reports to {@code delta} how each of this part's tables has changed since the last call. */
    default void takeChanges(StateDelta.Builder delta) {
        tables().forEach(table -> table.takeChanges(delta));
    }

    /** Removes all of this part's data, and deletes its files. */
    default void clear() throws IOException {
        tables().forEach(Rows::clear);
    }

    /** Prepares a topic's new partitions, from {@code firstPartition} on. Called before they become visible. */
    default void addPartitions(Topic topic, int firstPartition) throws IOException {}

    /** Applies the settings of a new, changed or loaded topic. */
    default void topicChanged(Topic topic) {}

    /** Removes this part's data for a deleted topic. */
    void removeTopic(Topic topic);
}
