package io.mq.core.recover;

import io.mq.core.file.DiskFile;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The planned content of a file: a prefix of the original, overlaid with changed pages. Anything else reads as zeros.
 */
final class FileEdit {

    static final int PAGE_BYTES = 4096;

    private final NavigableMap<Long, byte[]> pages = new TreeMap<>();
    private long prefixBytes;
    private long size;

    /** Whether any byte of the original is overwritten or cut off. */
    private boolean isDestructive;

    FileEdit(long originalBytes) {
        prefixBytes = originalBytes;
        size = originalBytes;
    }

    long size() {
        return size;
    }

    int pageCount() {
        return pages.size();
    }

    boolean isDestructive() {
        return isDestructive;
    }

    /** @param original null if the file is new */
    int read(DiskFile original, ByteBuffer target, long position) throws IOException {
        if (position >= size) {
            return -1;
        }
        byte[] bytes = new byte[(int) Math.min(target.remaining(), size - position)];
        if (position < prefixBytes) {
            original.readFully(
                    ByteBuffer.wrap(bytes, 0, (int) Math.min(bytes.length, prefixBytes - position)), position);
        }
        long end = position + bytes.length;
        pages.subMap(position - position % PAGE_BYTES, end).forEach((start, page) -> {
            long from = Math.max(start, position);
            System.arraycopy(page, (int) (from - start), bytes, (int) (from - position), (int)
                    (Math.min(end, start + PAGE_BYTES) - from));
        });
        target.put(bytes);
        return bytes.length;
    }

    /** Writes up to one page. A replay mostly writes bytes that the file already has, and those take no memory. */
    int write(DiskFile original, ByteBuffer source, long position) throws IOException {
        int from = (int) (position % PAGE_BYTES);
        int count = Math.min(source.remaining(), PAGE_BYTES - from);
        byte[] page = new byte[PAGE_BYTES];
        read(original, ByteBuffer.wrap(page), position - from);
        int difference = source.slice(source.position(), count).mismatch(ByteBuffer.wrap(page, from, count));
        source.get(page, from, count);
        if (difference >= 0) {
            isDestructive |= position + difference < prefixBytes;
            pages.put(position - from, page);
        }
        size = Math.max(size, position + count);
        return count;
    }

    void resize(long bytes) {
        isDestructive |= bytes < prefixBytes;
        prefixBytes = Math.min(prefixBytes, bytes);
        size = bytes;
        pages.tailMap(bytes).clear();
        byte[] last = pages.get(bytes - bytes % PAGE_BYTES);
        if (last != null) {
            Arrays.fill(last, (int) (bytes % PAGE_BYTES), PAGE_BYTES, (byte) 0);
        }
    }

    /** Changes the real file, without an fsync. Idempotent. */
    void applyTo(DiskFile file) throws IOException {
        file.truncate(prefixBytes);
        for (Map.Entry<Long, byte[]> page : pages.entrySet()) {
            file.writeFully(
                    ByteBuffer.wrap(page.getValue(), 0, (int) Math.min(PAGE_BYTES, size - page.getKey())),
                    page.getKey());
        }
        if (file.size() < size) {
            file.writeFully(ByteBuffer.allocate(1), size - 1);
        }
    }

    void encode(DataOutput out) throws IOException {
        out.writeLong(prefixBytes);
        out.writeLong(size);
        out.writeInt(pages.size());
        for (Map.Entry<Long, byte[]> page : pages.entrySet()) {
            out.writeLong(page.getKey());
            out.write(page.getValue());
        }
    }

    static FileEdit decode(DataInput in) throws IOException {
        FileEdit edit = new FileEdit(in.readLong());
        edit.size = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] page = new byte[PAGE_BYTES];
            edit.pages.put(in.readLong(), page);
            in.readFully(page);
        }
        return edit;
    }
}
