package io.mq.core.objectstore;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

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

    /** Returns whether some content has this object's size and checksum. */
    public boolean matches(ObjectStore.Content content) throws IOException {
        CRC32C found = new CRC32C();
        try (InputStream in = new CheckedInputStream(content.open(), found)) {
            return in.transferTo(OutputStream.nullOutputStream()) == bytes && (int) found.getValue() == crc;
        }
    }

    /** Stores the object. Fails without changing the store if the content has another size or checksum. */
    public void upload(ObjectStore store, History history, ObjectStore.Content content) throws IOException {
        store.put(history.key(name), bytes, content.sentThrough(in -> new CheckedInputStream(in, new CRC32C()) {
            private long position;

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                int count = super.read(target, from, length);
                position += Math.max(0, count);
                if (position == bytes && (int) getChecksum().getValue() != crc) {
                    throw new IOException("the source of %s does not match its checksum".formatted(name));
                }
                return count;
            }
        }));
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
