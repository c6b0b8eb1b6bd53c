package io.mq.core.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A sparse index of a segment: a file of (key, value) pairs, sorted by key. The index is only a hint. A missing,
 * corrupt or truncated index causes a longer scan of the segment but never a wrong result, so the file is never
 * fsynced.
 *
 * <table>
 * <caption>Entry (little-endian)</caption>
 * <tr><th>at</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>8</td><td>key</td></tr>
 * <tr><td>8</td><td>8</td><td>value</td></tr>
 * <tr><td>16</td><td>4</td><td>CRC32C of bytes 0 to 16</td></tr>
 * <tr><td>20</td><td>4</td><td>0</td></tr>
 * </table>
 *
 * <p>Recovery rule: on first use, trailing entries are truncated if they are corrupt or point beyond the end of the
 * segment.
 *
 * <p>Thread-safe.
 */
final class SparseIndex {

    private static final int ENTRY_BYTES = 24;
    private static final int CHECKED_BYTES = 16;

    /**
     * The number of entries buffered before a write. This gives 1.5 KiB per write, and 1 KiB of heap per active index.
     */
    private static final int PENDING_MAX = 64;

    private static final int UNKNOWN = -1;

    private final OpenFiles files;
    private final Path file;

    /**
     * The end of the segment at the time this index was opened: a file position for an offset index, or an offset for a
     * time index. Any entry that was already in the file and points to this end or beyond is stale.
     */
    private final long valueLimitAtOpen;

    /** The number of entries in the file, or {@code UNKNOWN} before the first use. Guarded by {@code this}. */
    private int stored = UNKNOWN;

    /** The unwritten entries as alternating keys and values, or null if there are none. Guarded by {@code this}. */
    private long[] pending;

    /** The number of array elements in use in {@link #pending}. Guarded by {@code this}. */
    private int pendingUsed;

    SparseIndex(OpenFiles files, Path file, long valueLimitAtOpen) {
        this.files = files;
        this.file = file;
        this.valueLimitAtOpen = valueLimitAtOpen;
    }

    /** Adds an entry. The key must not be less than any earlier key. */
    synchronized void add(long key, long value) {
        if (pending == null) {
            pending = new long[8];
        } else if (pendingUsed == pending.length) {
            pending = Arrays.copyOf(pending, pendingUsed * 2);
        }
        pending[pendingUsed++] = key;
        pending[pendingUsed++] = value;
    }

    /** Writes the buffered entries if there are at least {@link #PENDING_MAX} of them. */
    synchronized void flushIfMany() throws IOException {
        if (pendingUsed >= 2 * PENDING_MAX) {
            flush();
        }
    }

    /** Writes the buffered entries to the file, or discards them if that fails. */
    synchronized void flush() throws IOException {
        if (pendingUsed == 0) {
            return;
        }
        ByteBuffer entries = ByteBuffer.allocate(pendingUsed / 2 * ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < pendingUsed; i += 2) {
            putEntry(entries, pending[i], pending[i + 1]);
        }
        try (OpenFiles.Lease lease = files.acquireOrCreate(file)) {
            openIfNeeded(lease);
            lease.file().writeFully(entries.flip(), (long) stored * ENTRY_BYTES);
            stored += pendingUsed / 2;
        } catch (IOException e) {
            // Losing index entries is harmless: it only makes lookups slower. But opening the file may have fsynced
            // another.
            files.requireNoFailedForce();
        }
        pending = null;
        pendingUsed = 0;
    }

    /**
     * Returns the value of the last entry whose key is at most {@code key}, or {@code otherwise} if there is no such
     * entry.
     */
    synchronized long floor(long key, long otherwise) {
        for (int i = pendingUsed - 2; i >= 0; i -= 2) {
            if (pending[i] <= key) {
                return pending[i + 1];
            }
        }
        try (OpenFiles.Lease lease = files.acquire(file)) {
            openIfNeeded(lease);
            return floorInFile(lease, key, otherwise);
        } catch (IOException e) {
            return otherwise;
        }
    }

    private long floorInFile(OpenFiles.Lease lease, long key, long otherwise) throws IOException {
        int low = 0;
        int high = stored - 1;
        long best = otherwise;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            ByteBuffer entry = readEntry(lease, middle);
            if (!isIntact(entry)) {
                // A power failure left this entry corrupt. Search only the entries before it.
                high = middle - 1;
            } else if (entry.getLong(0) <= key) {
                best = entry.getLong(8);
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return best;
    }

    private void openIfNeeded(OpenFiles.Lease lease) throws IOException {
        if (stored != UNKNOWN) {
            return;
        }
        int entries = (int) (lease.file().size() / ENTRY_BYTES);
        while (entries > 0) {
            ByteBuffer last = readEntry(lease, entries - 1);
            if (isIntact(last) && last.getLong(8) < valueLimitAtOpen) {
                break;
            }
            entries--;
        }
        if ((long) entries * ENTRY_BYTES < lease.file().size()) {
            lease.file().truncate((long) entries * ENTRY_BYTES);
        }
        stored = entries;
    }

    private static ByteBuffer readEntry(OpenFiles.Lease lease, int number) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        lease.file().readFully(entry, (long) number * ENTRY_BYTES);
        return entry;
    }

    private static void putEntry(ByteBuffer target, long key, long value) {
        int at = target.position();
        target.putLong(key).putLong(value);
        target.putInt(crcOf(target, at)).putInt(0);
    }

    private static boolean isIntact(ByteBuffer entry) {
        return entry.position() == ENTRY_BYTES && entry.getInt(CHECKED_BYTES) == crcOf(entry, 0);
    }

    private static int crcOf(ByteBuffer buffer, int at) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(at, CHECKED_BYTES));
        return (int) crc.getValue();
    }

    /** Truncates trailing entries that are corrupt or point beyond the end of the segment. */
    synchronized void truncateStaleEntries() throws IOException {
        try (OpenFiles.Lease lease = files.acquire(file)) {
            openIfNeeded(lease);
        } catch (NoSuchFileException e) {
            // There is no index file to truncate.
        }
    }

    boolean isMissing() throws IOException {
        return !files.disk().exists(file);
    }

    synchronized void delete() throws IOException {
        files.forget(file);
        files.disk().delete(file);
    }
}
