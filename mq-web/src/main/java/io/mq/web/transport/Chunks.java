package io.mq.web.transport;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An in-memory output stream that grows by adding blocks instead of copying. */
public class Chunks extends OutputStream {

    private static final int BLOCK_BYTES_MIN = 512;
    private static final int BLOCK_BYTES_MAX = 64 << 10;

    private final List<ByteBuffer> blocks = new ArrayList<>();
    private ByteBuffer last = ByteBuffer.allocate(0);
    private long size;

    public long size() {
        return size;
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (!last.hasRemaining()) {
                long wanted = Math.max(BLOCK_BYTES_MIN, Math.max(size, length - done));
                last = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES_MAX, wanted));
                blocks.add(last);
            }
            int part = Math.min(length - done, last.remaining());
            last.put(bytes, offset + done, part);
            done += part;
            size += part;
        }
    }

    /** Returns the content and empties this stream. Each block starts at index 0 of its array. */
    public List<ByteBuffer> take() {
        List<ByteBuffer> content = blocks.stream().map(ByteBuffer::flip).toList();
        blocks.clear();
        last = ByteBuffer.allocate(0);
        size = 0;
        return content;
    }
}
