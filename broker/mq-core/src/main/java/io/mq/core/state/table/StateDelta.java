package io.mq.core.state.table;

import io.mq.core.command.LogPosition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes to a shard's state since the previous checkpoint.
 *
 * @param tables the changes by table; unchanged tables are omitted
 * @param files the logs to fsync before this delta is saved, and the logs to delete afterwards
 */
public record StateDelta(
        LogPosition applied, int nextTopicId, Map<StateTable<?, ?>, TableDelta<?, ?>> tables, LogFiles files) {

    private static final TableDelta<?, ?> NOTHING = new TableDelta<>(Set.of(), Map.of());

    public StateDelta {
        tables = Map.copyOf(tables);
    }

    /** Collects the changes from all parts of the state. */
    public static final class Builder {

        private final Map<StateTable<?, ?>, TableDelta<?, ?>> tables = new HashMap<>();
        private int nextTopicId;
        private LogFiles files = LogFiles.NONE;

        public <K, V> Builder add(StateTable<K, V> table, TableDelta<K, V> changes) {
            tables.put(table, changes);
            return this;
        }

        public Builder nextTopicId(int id) {
            nextTopicId = id;
            return this;
        }

        public Builder files(LogFiles changed) {
            files = changed;
            return this;
        }

        /**
         * Builds the delta after checking that every table has reported its changes.
         *
         * @throws IllegalStateException if a table is missing, because the checkpoint would lose that table's changes
         */
        public StateDelta complete(LogPosition applied, List<StateTable<?, ?>> expected) {
            for (StateTable<?, ?> table : expected) {
                if (!tables.containsKey(table)) {
                    throw new IllegalStateException("no part of the state reports the changes to table " + table);
                }
            }
            return at(applied);
        }

        public StateDelta at(LogPosition applied) {
            tables.values().removeIf(TableDelta::isEmpty);
            return new StateDelta(applied, nextTopicId, tables, files);
        }
    }

    @SuppressWarnings("unchecked") // Each delta has the same key and value types as its table.
    public <K, V> TableDelta<K, V> of(StateTable<K, V> table) {
        return (TableDelta<K, V>) tables.getOrDefault(table, NOTHING);
    }

    /** Returns whether no table has changed. The applied position may still have advanced. */
    public boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Merges this delta and a later delta into a single delta with the same effect. */
    public StateDelta followedBy(StateDelta later) {
        Map<StateTable<?, ?>, TableDelta<?, ?>> all = new HashMap<>(tables);
        later.tables.keySet().forEach(table -> all.put(table, followedBy(later, table)));
        return new StateDelta(later.applied, later.nextTopicId, all, files.followedBy(later.files));
    }

    private <K, V> TableDelta<K, V> followedBy(StateDelta later, StateTable<K, V> table) {
        return of(table).followedBy(later.of(table));
    }
}
