package io.mq.ejb.derby;

import io.mq.core.access.AccessEntry;
import io.mq.core.state.AccessState;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores the access control entries, such as users, tokens, rules and quotas. */
final class AccessTable extends CheckpointTable<AccessEntry.Key, AccessEntry> {

    private static final int SINCE = 7;

    /** The capacity of the {@code fields} column in schemas older than {@link Schema#WIDE_COLUMNS}. */
    private static final int NARROW_BYTES_MAX = 32_000;

    AccessTable() {
        super(AccessState.ENTRIES, SINCE, "access_entry", List.of("fields"), List.of("entry_type", "name"));
    }

    @Override
    int schemaFor(AccessEntry.Key key, AccessEntry entry) {
        return entry.fieldBytes().length > NARROW_BYTES_MAX ? Schema.WIDE_COLUMNS : SINCE;
    }

    @Override
    void putValue(Parameters parameters, AccessEntry entry) throws SQLException {
        parameters.add(entry.fieldBytes());
    }

    @Override
    void putKey(Parameters parameters, AccessEntry.Key key) throws SQLException {
        parameters.add(key.type().number()).add(key.name());
    }

    @Override
    Map.Entry<AccessEntry.Key, AccessEntry> read(Columns columns) throws SQLException {
        byte[] fields = columns.nextBytes();
        AccessEntry.Key key = new AccessEntry.Key(AccessEntry.Type.of(columns.nextInt()), columns.nextText());
        return Map.entry(key, AccessEntry.read(key, fields));
    }
}
