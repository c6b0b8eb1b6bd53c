package io.mq.ejb.derby;

import io.mq.core.state.PageKey;
import io.mq.core.state.StateTable;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Stores state that is serialized in pages, such as queue backlogs and delay indexes, with one row per page. The SQL
 * table has the same name as the {@link StateTable}.
 */
final class PageTable extends CheckpointTable<PageKey, ByteBuffer> {
    private static final int SINCE = 11;

    PageTable(StateTable<PageKey, ByteBuffer> table) {
        super(
                table,
                SINCE,
                table.toString(),
                List.of("content"),
                List.of("group_name", "topic_id", "partition_no", "page_no"));
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // A page buffer always spans its whole backing array.
    void putValue(Parameters parameters, ByteBuffer page) throws SQLException {
        parameters.add(page.array());
    }

    @Override
    void putKey(Parameters parameters, PageKey key) throws SQLException {
        parameters.add(key.group()).add(key.partition()).add(key.number());
    }

    @Override
    Map.Entry<PageKey, ByteBuffer> read(Columns columns) throws SQLException {
        ByteBuffer page = ByteBuffer.wrap(columns.nextBytes());
        return Map.entry(new PageKey(columns.nextText(), columns.nextPartition(), columns.nextLong()), page);
    }
}
