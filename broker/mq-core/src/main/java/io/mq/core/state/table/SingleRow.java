package io.mq.core.state.table;

/** The value in a table that has at most {@linkplain StateTable#singleRow one row}. */
public final class SingleRow<V> extends Rows<SingleRow.Key, V> {

    /** The key of the only row. It has no column. */
    public enum Key {
        ONLY
    }

    private final V initial;

    /** @param initial the value while the table is empty */
    public SingleRow(StateTable<Key, V> table, V initial) {
        super(table);
        this.initial = initial;
    }

    public V get() {
        return getOrDefault(Key.ONLY, initial);
    }

    public void set(V value) {
        if (value.equals(initial)) {
            remove(Key.ONLY);
        } else {
            put(Key.ONLY, value);
        }
    }
}
