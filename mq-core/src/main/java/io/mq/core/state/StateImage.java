package io.mq.core.state;

import io.mq.core.command.LogPosition;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The whole state as of one command, as a checkpoint holds it.
 *
 * @param applied the last command whose effect is included
 * @param nextTopicId what the next topic's id will be
 * @param tables the rows of each table; those that have none are not there
 */
public record StateImage(LogPosition applied, int nextTopicId, Map<StateTable<?, ?>, Map<?, ?>> tables) {

    public static final StateImage EMPTY = new StateImage(LogPosition.START, 1);

    public StateImage {
        tables = Map.copyOf(tables);
    }

    /** A state without any rows. */
    public StateImage(LogPosition applied, int nextTopicId) {
        this(applied, nextTopicId, Map.of());
    }

    /** This state with rows in a table that had none. */
    public <K, V> StateImage with(StateTable<K, V> table, Map<K, V> rows) {
        if (rows.isEmpty()) {
            return this;
        }
        Map<StateTable<?, ?>, Map<?, ?>> all = new HashMap<>(tables);
        // Map.copyOf probes linearly, which takes quadratic time for keys such as g1, g2 … with each partition.
        all.put(table, Collections.unmodifiableMap(new HashMap<>(rows)));
        return new StateImage(applied, nextTopicId, all);
    }

    @SuppressWarnings("unchecked") // Rows are kept under the table that they belong to.
    public <K, V> Map<K, V> rows(StateTable<K, V> table) {
        return (Map<K, V>) tables.getOrDefault(table, Map.of());
    }
}
