package io.mq.core.broker.compaction;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;

/**
 * Maps record keys to offsets within a memory share. A key is represented by 128 bits of its salted SHA-256 hash,
 * because a collision would delete a record, and a producer must not be able to construct one.
 *
 * <p>The map consists of small tables that grow one at a time, so that its memory follows the number of keys, and
 * growing needs little extra. Used by one thread at a time.
 */
final class KeyMap implements AutoCloseable {

    private static final int TABLES = 64;

    /** A slot has the two halves of the hash and the offset plus one. Zero there marks a free slot. */
    private static final int SLOT_LONGS = 3;

    private static final int SLOTS_MIN = 8;

    /** Linear probing slows down sharply beyond this. */
    private static final double LOAD_MAX = 0.85;

    private final MemoryAccount memory;
    private final int slotsMax;
    private final byte[] salt = new byte[16];
    private final MessageDigest digest = Sha256.newDigest();
    private final long[][] tables = new long[TABLES][0];
    private final int[] sizes = new int[TABLES];
    private long chargedBytes;

    /** The hash of the key that is being looked up. */
    private long high;

    private long low;

    KeyMap(MemoryAccount memory, RandomGenerator random) {
        this.memory = memory;
        // One more table exists while a table grows.
        this.slotsMax = (int) Math.max(SLOTS_MIN, memory.limit() / (TABLES + 1) / (SLOT_LONGS * Long.BYTES));
        random.nextBytes(salt);
    }

    /** Sets a key's offset. Returns false if the key is new and the map is full. */
    boolean tryPut(ByteBuffer key, long offset) {
        int table = hash(key);
        if (find(tables[table]) < 0) {
            if (sizes[table] >= (int) (slots(tables[table]) * LOAD_MAX) && !tryGrow(table)) {
                return false;
            }
            sizes[table]++;
        }
        store(tables[table], high, low, offset + 1);
        return true;
    }

    /** Returns a key's offset, or -1 if the map lacks the key. */
    long get(ByteBuffer key) {
        int table = hash(key);
        return find(tables[table]);
    }

    boolean isEmpty() {
        return chargedBytes == 0;
    }

    /** Sets {@link #high} and {@link #low}, and returns the key's table. */
    private int hash(ByteBuffer key) {
        digest.update(salt);
        digest.update(key.duplicate());
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        high = hash.getLong();
        low = hash.getLong();
        return hash.get() & (TABLES - 1);
    }

    private long find(long[] table) {
        return table.length == 0 ? -1 : table[probe(table, high, low) + 2] - 1;
    }

    private boolean tryGrow(int table) {
        long[] old = tables[table];
        if (slots(old) == slotsMax) {
            return false;
        }
        long[] grown = new long[SLOT_LONGS * Math.min(slotsMax, Math.max(SLOTS_MIN, 2 * slots(old)))];
        for (int at = 0; at < old.length; at += SLOT_LONGS) {
            if (old[at + 2] != 0) {
                store(grown, old[at], old[at + 1], old[at + 2]);
            }
        }
        tables[table] = grown;
        long bytes = (long) (grown.length - old.length) * Long.BYTES;
        memory.charge(bytes);
        chargedBytes += bytes;
        return true;
    }

    private static void store(long[] table, long high, long low, long value) {
        int at = probe(table, high, low);
        table[at] = high;
        table[at + 1] = low;
        table[at + 2] = value;
    }

    /** Returns the position of the hash's slot, or of the free slot where it belongs. */
    private static int probe(long[] table, long high, long low) {
        int at = SLOT_LONGS * (int) (((high >>> 32) * slots(table)) >>> 32);
        while (table[at + 2] != 0 && (table[at] != high || table[at + 1] != low)) {
            at = at + SLOT_LONGS == table.length ? 0 : at + SLOT_LONGS;
        }
        return at;
    }

    private static int slots(long[] table) {
        return table.length / SLOT_LONGS;
    }

    @Override
    public void close() {
        memory.release(chargedBytes);
        chargedBytes = 0;
    }
}
