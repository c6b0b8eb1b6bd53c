package io.mq.core.state.queue;

import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.state.table.StateTable;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Describes checkpoint tables of opaque binary pages. Only the part of the state that owns a table can decode them. */
final class PageTables {

    private PageTables() {}

    @SuppressWarnings("ByteBufferBackingArray") // Every page is a heap buffer that spans its whole array.
    static StateTable<PageKey, ByteBuffer> named(String name) {
        return StateTable.<PageKey, ByteBuffer>named(name)
                .key("group_name", TEXT, PageKey::group)
                .partitionKey(PageKey::partition)
                .key("page_no", LONG, PageKey::number)
                .value("content", BYTES, ByteBuffer::array)
                .readAs(
                        row -> new PageKey(row.nextText(), row.nextPartition(), row.nextLong()),
                        row -> ByteBuffer.wrap(row.nextBytes()));
    }

    /** Groups a table's pages by their owner (a queue or a side log), and then by page number. */
    static <T> Map<T, Map<Long, ByteBuffer>> byOwner(Map<PageKey, ByteBuffer> rows, Function<PageKey, T> owner) {
        return rows.keySet().stream()
                .collect(Collectors.groupingBy(owner, Collectors.toMap(PageKey::number, rows::get)));
    }
}
