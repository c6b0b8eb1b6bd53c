package io.mq.core.state.part;

import io.mq.core.message.topic.Topic;
import io.mq.core.state.table.StateDelta;

/** A part whose only data are rows of {@link FeatureLevel#NUMBERS}. */
public interface NumbersPart extends StatePart {

    @Override
    default void takeChanges(StateDelta.Builder delta) {
        // FeatureLevel owns the table, and reports its changes.
    }

    @Override
    default void clear() {
        // The numbers stay in force until load() replaces them.
    }

    @Override
    default void removeTopic(Topic topic) {
        // No number belongs to a single topic, and topic ids are not reused.
    }
}
