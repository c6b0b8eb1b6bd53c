package io.mq.core.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a range of an open file as a stream. Closing the stream leaves the file open. */
public final class DiskFileInput extends BulkInput {

    private final DiskFile file;
    private final long end;
    private long position;

    public DiskFileInput(DiskFile file, long position, long end) {
        this.file = file;
        this.position = position;
        this.end = end;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (position >= end) {
            return length == 0 ? 0 : -1;
        }
        int count = file.read(ByteBuffer.wrap(bytes, from, (int) Math.min(length, end - position)), position);
        position += Math.max(0, count);
        return count;
    }
}
