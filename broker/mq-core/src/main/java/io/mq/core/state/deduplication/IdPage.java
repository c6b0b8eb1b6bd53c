package io.mq.core.state.deduplication;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.DeduplicationId;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Consecutive deduplication ids of a topic, in the same form on the heap and in a checkpoint. Not thread-safe.
 *
 * <table>
 * <caption>An entry, big-endian</caption>
 * <tr><th>at</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>16</td><td>the id</td></tr>
 * <tr><td>16</td><td>4</td><td>the partition or side log</td></tr>
 * <tr><td>20</td><td>8</td><td>the offset</td></tr>
 * <tr><td>28</td><td>8</td><td>the append time</td></tr>
 * <tr><td>36</td><td>4</td><td>the window in milliseconds</td></tr>
 * </table>
 */
@SuppressWarnings("ByteBufferBackingArray") // A page spans its whole array.
final class IdPage {
    static final int ENTRIES_MAX = 512;

    private static final int ENTRY_BYTES = 40;

    private final int topicId;

    /** A full array is never written again, so a checkpoint can share it. */
    private ByteBuffer entries;

    private int size;
    private long expiresAt = Long.MIN_VALUE;
    private long lastAppendedAt = Long.MIN_VALUE;

    IdPage(int topicId) {
        this(topicId, ByteBuffer.allocate(0));
    }

    IdPage(int topicId, ByteBuffer stored) {
        this.topicId = topicId;
        this.entries = ByteBuffer.wrap(stored.array());
        for (; size < entries.capacity() / ENTRY_BYTES; size++) {
            cover(get(size));
        }
    }

    int size() {
        return size;
    }

    /** Returns the end of the last window, which is earlier if the topic's window has been shortened since. */
    long expiresAt(long windowMillis) {
        return Math.min(expiresAt, lastAppendedAt + windowMillis);
    }

    /** A page closes when its first id expires, because a trickle of new ids would otherwise keep it in memory. */
    boolean isClosed(long now) {
        return size == ENTRIES_MAX || get(0).expiresAt() <= now;
    }

    long hashAt(int index) {
        return entries.getLong(index * ENTRY_BYTES + 8);
    }

    RememberedId get(int index) {
        int at = index * ENTRY_BYTES;
        return new RememberedId(
                new DeduplicationId(entries.getLong(at), hashAt(index)),
                new Place(new PartitionId(topicId, entries.getInt(at + 16)), entries.getLong(at + 20)),
                entries.getLong(at + 28),
                entries.getLong(at + 28) + entries.getInt(at + 36));
    }

    void add(RememberedId entry) {
        if (size * ENTRY_BYTES == entries.capacity()) {
            entries = copy(Math.min(ENTRIES_MAX, 2 * size + 1));
        }
        entries.position(size++ * ENTRY_BYTES)
                .putLong(entry.id().high())
                .putLong(entry.id().low())
                .putInt(entry.place().log().partition())
                .putLong(entry.place().offset())
                .putLong(entry.appendedAt())
                .putInt(Math.toIntExact(entry.expiresAt() - entry.appendedAt()));
        cover(entry);
    }

    private void cover(RememberedId entry) {
        expiresAt = Math.max(expiresAt, entry.expiresAt());
        lastAppendedAt = Math.max(lastAppendedAt, entry.appendedAt());
    }

    ByteBuffer toStored() {
        return size == ENTRIES_MAX ? ByteBuffer.wrap(entries.array()) : copy(size);
    }

    private ByteBuffer copy(int capacity) {
        return ByteBuffer.wrap(Arrays.copyOf(entries.array(), capacity * ENTRY_BYTES));
    }
}
