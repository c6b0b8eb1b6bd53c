package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A checkpoint table of opaque binary pages. Only the part of the state that owns the table can decode them. */
final class PageRows extends StateTable<PageKey, ByteBuffer> {
    PageRows(String name) {
        super(name, 7);
    }

    /** Groups a table's pages by their owner (a queue or a side log), and then by page number. */
    static <T> Map<T, Map<Long, ByteBuffer>> byOwner(Map<PageKey, ByteBuffer> rows, Function<PageKey, T> owner) {
        return rows.keySet().stream()
                .collect(Collectors.groupingBy(owner, Collectors.toMap(PageKey::number, rows::get)));
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // Every page is a heap buffer that spans its whole array.
    void write(DataOutput out, PageKey key, ByteBuffer page) throws IOException {
        out.writeUTF(key.group());
        LogRows.write(out, key.partition());
        out.writeLong(key.number());
        writeBytes(out, page.array());
    }

    @Override
    Map.Entry<PageKey, ByteBuffer> read(DataInput in, int version) throws IOException {
        return Map.entry(
                new PageKey(in.readUTF(), LogRows.readPartition(in), in.readLong()), ByteBuffer.wrap(readBytes(in)));
    }
}
