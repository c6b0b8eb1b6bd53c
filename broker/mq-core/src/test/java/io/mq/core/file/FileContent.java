package io.mq.core.file;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The immutable bytes of a simulated file. Versions share their unchanged pages, and preallocated zeros take no memory,
 * so an append, an fsync or a power cut does not copy the whole file.
 */
final class FileContent {

    static final FileContent EMPTY = new FileContent(new byte[0][], 0);

    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];
    private static final byte[] NOTHING = {};

    /** A page may be null or short. Its missing bytes are zeros. No page has bytes beyond {@link #size}. */
    private final byte[][] pages;

    private final int size;

    private FileContent(byte[][] pages, int size) {
        this.pages = pages;
        this.size = size;
    }

    static FileContent of(byte[] bytes) {
        return EMPTY.written(0, bytes, 0, bytes.length);
    }

    int size() {
        return size;
    }

    /** Returns this content with the bytes at {@code position}. A gap before them is filled with zeros. */
    FileContent written(long position, byte[] bytes, int from, int length) {
        int newSize = Math.max(size, Math.toIntExact(position + length));
        byte[][] changed = Arrays.copyOf(pages, pageCount(newSize));
        for (int done = 0; done < length; ) {
            int index = (int) (position + done) / PAGE_BYTES;
            int offset = (int) (position + done) % PAGE_BYTES;
            int count = Math.min(length - done, PAGE_BYTES - offset);
            byte[] page = pageOf(changed, index);
            if (offset < page.length || !Arrays.equals(bytes, from + done, from + done + count, ZEROS, 0, count)) {
                changed[index] = Arrays.copyOf(page, Math.max(page.length, offset + count));
                System.arraycopy(bytes, from + done, changed[index], offset, count);
            }
            done += count;
        }
        return new FileContent(changed, newSize);
    }

    /** Returns at most the first {@code sizeMax} bytes. */
    FileContent truncated(long sizeMax) {
        int newSize = (int) Math.min(size, sizeMax);
        byte[][] kept = Arrays.copyOf(pages, pageCount(newSize));
        if (newSize % PAGE_BYTES != 0) {
            kept[kept.length - 1] = Arrays.copyOf(pageOf(kept, kept.length - 1), newSize % PAGE_BYTES);
        }
        return new FileContent(kept, newSize);
    }

    /** Reads until the target is full or the content ends, and returns the number of bytes. */
    int read(ByteBuffer target, int position) {
        int length = Math.min(target.remaining(), size - position);
        for (int done = 0; done < length; ) {
            byte[] page = pageOf(pages, (position + done) / PAGE_BYTES);
            int offset = (position + done) % PAGE_BYTES;
            byte[] source = offset < page.length ? page : ZEROS;
            int count = Math.min(length - done, source.length - offset);
            target.put(source, offset, count);
            done += count;
        }
        return length;
    }

    byte[] toArray() {
        byte[] bytes = new byte[size];
        read(ByteBuffer.wrap(bytes), 0);
        return bytes;
    }

    private static byte[] pageOf(byte[][] pages, int index) {
        return pages[index] == null ? NOTHING : pages[index];
    }

    private static int pageCount(int size) {
        return Math.ceilDiv(size, PAGE_BYTES);
    }
}
