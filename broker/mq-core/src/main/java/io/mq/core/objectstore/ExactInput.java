package io.mq.core.objectstore;

import io.mq.core.file.BulkInput;
import java.io.IOException;
import java.io.InputStream;

/**
 * Checks that an upload has its declared size. The last bytes are returned only after the source has ended, so a store
 * never completes an object whose source fails at its end.
 */
public final class ExactInput extends BulkInput {

    private final InputStream source;
    private final String key;
    private final long bytes;
    private long position;

    public ExactInput(InputStream source, String key, long bytes) {
        this.source = source;
        this.key = key;
        this.bytes = bytes;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        int count = source.read(target, from, length);
        position += Math.max(0, count);
        if (count < 0 && position < bytes) {
            throw new IOException("%s has %d bytes instead of %d".formatted(key, position, bytes));
        }
        if (position > bytes || (count > 0 && position == bytes && source.read(new byte[1], 0, 1) >= 0)) {
            throw new IOException("%s has more than %d bytes".formatted(key, bytes));
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
