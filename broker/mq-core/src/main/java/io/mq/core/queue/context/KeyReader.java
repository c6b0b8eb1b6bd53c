package io.mq.core.queue.context;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordReader;
import io.mq.core.message.Sha256;
import io.mq.core.read.OffsetRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;

/** Reads the keys of many records without decoding the records. Confined to one thread at a time. */
public final class KeyReader {
    public static final long NO_KEY = 0;

    private static final int CACHED_KEYS_MAX = 256;
    private static final int CACHED_KEY_BYTES_MAX = 128;

    /** The first keys read. Hashing would otherwise dominate a scan past a few interleaved busy keys. */
    private final Map<ByteBuffer, Long> digests = new HashMap<>();

    private final RecordReader reader = new RecordReader();
    private final MessageDigest digest = Sha256.newDigest();
    private ByteBuffer lastKey;
    private long lastDigest;

    /** Returns null if the record has no key, or is malformed and so will never be delivered. */
    public ByteBuffer keyOf(OffsetRecord record) {
        try {
            return reader.read(record.encoded()).key();
        } catch (InvalidBatchException e) {
            return null;
        }
    }

    /** Returns the backlog's digest of a result of {@link #keyOf}. A run of one key is hashed only once. */
    public long digestOf(ByteBuffer key) {
        if (key == null) {
            return NO_KEY;
        }
        if (!key.equals(lastKey)) {
            lastKey = key.duplicate();
            lastDigest = lookUp(key);
        }
        return lastDigest;
    }

    private long lookUp(ByteBuffer key) {
        Long cached = digests.get(key);
        if (cached != null) {
            return cached;
        }
        long computed = Intake.digestOf(key, digest);
        if (digests.size() < CACHED_KEYS_MAX && key.remaining() <= CACHED_KEY_BYTES_MAX) {
            // A slice would keep its whole batch in memory.
            digests.put(
                    ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip(), computed);
        }
        return computed;
    }
}
