package io.mq.core.state.table;

import java.util.function.Function;

/**
 * A column of a {@link StateTable}.
 *
 * @param getter takes the column's value from a row's key or value
 * @param isDerived whether the value follows from other columns. Such a column exists only for the database's queries:
 *     snapshots omit it, and a {@link StoredRow} does not have it.
 */
public record Column<S>(String name, ColumnType<?> type, Function<S, ?> getter, boolean isDerived) {

    public Object valueIn(S source) {
        return getter.apply(source);
    }
}
