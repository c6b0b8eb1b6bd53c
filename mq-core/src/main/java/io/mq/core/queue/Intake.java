package io.mq.core.queue;

import io.mq.core.backlog.Backlog.Outlook;
import io.mq.core.command.LeaseCommand;
import io.mq.core.command.LeaseCommand.Admission;
import io.mq.core.command.LeaseCommand.Arrival;
import io.mq.core.filter.Filter;
import io.mq.core.message.Expiry;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import io.mq.core.queue.StoredRecords.Stored;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads on in a queue's log, for a {@link LeaseCommand} to take in. All that bounds a backlog is decided here.
 *
 * <p>Safe for use by any thread; {@link #read} waits for the disk.
 */
final class Intake {
    /** What keys may hold back in one partition. */
    static final int BLOCKED_MAX = 10_000;

    /** Open messages that a queue may have though others have used up the memory, as long as they have not done so by half again. */
    private static final int OPEN_ASSURED = 100;

    private static final int READ_BYTES_MAX = 1 << 20;

    private final StateView state;
    private final StoredRecords records;
    private final long stateBytesMax;

    /** As last measured, with a guess for what was read since. */
    private final AtomicLong stateBytes = new AtomicLong();

    Intake(StateView state, StoredRecords records, long stateBytesMax) {
        this.state = state;
        this.records = records;
        this.stateBytesMax = stateBytesMax;
    }

    /** To be called several times a second. */
    void measure() {
        stateBytes.set(state.backlogBytes());
    }

    boolean isShortOfMemory() {
        return stateBytes.get() >= stateBytesMax;
    }

    long unread(QueueId queue, long next) {
        return Math.max(0, state.log(queue.partition()).map(SegmentLog::end).orElse(0L) - next);
    }

    /** How many messages the queue may take in now. */
    int room(QueueId queue, Outlook outlook) {
        long room = Math.min(unread(queue, outlook.next()), QueueContext.MESSAGES_MAX);
        if (outlook.blocked() >= BLOCKED_MAX || stateBytes.get() >= stateBytesMax + stateBytesMax / 2) {
            return 0;
        }
        return (int) (isShortOfMemory() ? Math.max(0, Math.min(room, OPEN_ASSURED - outlook.open())) : room);
    }

    Admission read(Topic topic, QueueId queue, long from, int count) {
        Filter filter = state.filter(queue.group());
        MessageDigest digest = sha256();
        List<Arrival> arrivals = new ArrayList<>();
        long offset = from;
        for (long bytes = 0; offset < from + count && bytes < READ_BYTES_MAX; offset++) {
            Optional<Stored> stored = records.find(new Place(queue.partition(), offset));
            bytes += stored.map(Stored::bytes).orElse(0);
            if (stored.isPresent()
                    && filter.matches(stored.get().record(), stored.get().appendedAt(), 1)) {
                arrivals.add(arrival(topic, offset, stored.get(), digest));
            }
        }
        stateBytes.addAndGet(100L * arrivals.size());
        return new Admission(from, offset, arrivals);
    }

    private static Arrival arrival(Topic topic, long offset, Stored stored, MessageDigest digest) {
        long expiry = Expiry.of(topic, stored.record(), stored.appendedAt());
        long key = stored.record().key().map(bytes -> digestOf(bytes, digest)).orElse(0L);
        return new Arrival(
                offset,
                key,
                stored.bytes(),
                stored.appendedAt(),
                expiry == Expiry.NEVER ? 0 : expiry - stored.appendedAt());
    }

    /** 63 bits of it: two of a million open keys share them once in 18 million times, and then only wait for each other. */
    private static long digestOf(ByteBuffer key, MessageDigest digest) {
        digest.update(key.duplicate());
        return ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
