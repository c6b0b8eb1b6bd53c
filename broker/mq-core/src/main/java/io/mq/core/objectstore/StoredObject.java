package io.mq.core.objectstore;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Refers to an object, with the size and checksum that its content must have.
 *
 * @param name the object's name within its {@link History}
 * @param crc the CRC-32C of the content
 */
public record StoredObject(String name, long bytes, int crc) {

    private static final int BUFFER_BYTES = 128 << 10;

    /** Receives downloaded bytes. The buffer is reused after the call. */
    @FunctionalInterface
    public interface Target {
        void write(ByteBuffer bytes, long positionInObject) throws IOException;
    }

    /** Names an object after its checksum, so that an upload never replaces an object with different content. */
    public static StoredObject named(String stem, long bytes, int crc) {
        return new StoredObject("%s-%08x".formatted(stem, crc), bytes, crc);
    }

    /**
     * Downloads and verifies the object. If this method throws, the target may have received wrong bytes.
     *
     * @throws CorruptObjectException if the size or the checksum differs
     */
    public void download(ObjectStore store, History history, Target target) throws IOException {
        String key = history.key(name);
        CRC32C found = new CRC32C();
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, bytes + 1)];
        long position = 0;
        try (InputStream in = store.get(key)) {
            for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; position += count) {
                if (position + count > bytes) {
                    target.write(ByteBuffer.wrap(buffer, 0, (int) (bytes - position)), position);
                    throw new CorruptObjectException(store, key, "it is longer than %d bytes".formatted(bytes));
                }
                found.update(buffer, 0, count);
                target.write(ByteBuffer.wrap(buffer, 0, count), position);
            }
        }
        if (position < bytes) {
            throw new CorruptObjectException(store, key, "it has %d bytes instead of %d".formatted(position, bytes));
        }
        if ((int) found.getValue() != crc) {
            throw new CorruptObjectException(
                    store, key, "its checksum is %08x instead of %08x".formatted(found.getValue(), crc));
        }
    }
}
