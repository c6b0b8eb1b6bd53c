package io.mq.core.queue.scan;

import io.mq.batch.Priority;
import io.mq.batch.RecordBatch;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.OffsetRecord;
import io.mq.core.state.queue.PriorityRanges;
import io.mq.core.storage.SegmentLog;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the next unread messages of at least one priority, and admits them. It first collects candidates, skipping what
 * the {@link PriorityRanges} and the batch headers rule out. If some have keys, it then reads the keys of all unread
 * messages before them, because a candidate must not overtake one with the same key.
 */
final class UrgentScan extends LogScan {
    private static final int READ_BYTES = 256 << 10;

    /** After this many bytes, candidates without keys are admitted even if there is room for more. */
    private static final int BYTES_MAX = 2 * TURN_BYTES;

    /** A run of this many messages that have passed a busy key is not read again. */
    private static final int SKIP_MIN = 1000;

    /** As in {@link PrioritySearch}, which takes them over if the scan succeeds. */
    final long[] cursors;

    long recordsScanned;
    long firstPassedOver = Long.MAX_VALUE;

    private final int priority;
    private final long next;
    private final PriorityRanges ranges;

    /** False if blocked messages would take the room that ready ones need. */
    private final boolean takesKeys;

    private final boolean ignoresKeyed;

    /** The offsets of the candidates, by key digest. */
    private final Map<Long, NavigableSet<Long>> byKey = new HashMap<>();

    /** A filter of the hash codes of those keys, which saves computing the digest of most other keys. */
    private final BitSet keyHashes = new BitSet();

    private final Map<Long, Long> predecessorByKey = new HashMap<>();
    private boolean isCollecting = true;

    /** Whether {@link #predecessorByKey} may be incomplete. */
    private boolean hasSkipped;

    UrgentScan(PrioritySearch search, Topic topic, BacklogSummary summary, int priority, int countMax) {
        super(search, topic, search.backlog.seeks(), countMax);
        this.priority = priority;
        this.ignoresKeyed = search.keyless == null;
        this.next = summary.next();
        this.ranges = context.state().priorities(topic, partition);
        this.takesKeys = summary.early().blocked() < Intake.EARLY_MAX / 2;
        this.cursors = Arrays.stream(search.cursors)
                .map(cursor -> Math.max(cursor, next))
                .toArray();
    }

    @Override
    boolean step(SegmentLog log) {
        if (isCollecting) {
            collect(log);
        } else {
            checkKeys(log);
        }
        return isCollecting || (!byKey.isEmpty() && position < arrivals.lastKey());
    }

    @Override
    boolean isOver() {
        return isCollecting && room() == 0;
    }

    @Override
    void onDamage() {
        if (!isCollecting) {
            passOverAllKeys();
        }
    }

    @Override
    void examine(RecordBatch batch) {
        if (isCollecting && batch.priorityMax() < priority) {
            recordsScanned += batch.count();
            advanceTo(batch.nextOffset(), batch.priorityMax());
        } else {
            super.examine(batch);
        }
    }

    @Override
    void examine(OffsetRecord record) {
        recordsScanned++;
        if (!isCollecting) {
            checkKey(record);
        } else if (!backlog.hasRead(record.offset()) && !(ignoresKeyed && keys.keyOf(record) != null)) {
            int found = priorityOf(record);
            if (found >= priority) {
                findMatch(record).ifPresent(message -> addCandidate(record.offset(), message));
            } else {
                advanceTo(record.offset() + 1, found);
            }
        }
    }

    @Override
    void advanceTo(long offset) {
        advanceTo(offset, isCollecting ? Priority.NONE : Priority.MAX);
    }

    private void collect(SegmentLog log) {
        Arrays.setAll(
                cursors,
                each -> Math.max(
                        cursors[each], Math.min(end, ranges.firstAtLeast(each, Math.max(cursors[each], log.start())))));
        position = cursors[priority];
        if (position < end) {
            read(log, READ_BYTES);
        }
        if (position >= end || room() == 0 || download.isPresent() || (bytes >= BYTES_MAX && byKey.isEmpty())) {
            isCollecting = false;
            // A seek may have rewound the queue between its summary and the start of this scan.
            position = Math.min(next, backlog.next());
        }
    }

    /** @param priorityLeft the highest priority that remains to be admitted among the offsets passed */
    private void advanceTo(long offset, int priorityLeft) {
        for (int higher = priorityLeft + 1; higher < cursors.length; higher++) {
            if (cursors[higher] >= position) {
                cursors[higher] = Math.max(cursors[higher], offset);
            }
        }
        position = Math.max(position, offset);
    }

    private void addCandidate(long offset, Stored message) {
        Optional<ByteBuffer> key = message.record().key();
        if (key.isEmpty()) {
            take(offset, message);
        } else if (takesKeys) {
            keyHashes.set(filterBit(key.get()));
            byKey.computeIfAbsent(take(offset, message).key(), first -> new TreeSet<>())
                    .add(offset);
        } else {
            firstPassedOver = Math.min(firstPassedOver, offset);
        }
    }

    private void checkKeys(SegmentLog log) {
        position = Math.max(position, log.start());
        long unread = backlog.bypass().nextUnread(position);
        if (unread - position >= SKIP_MIN) {
            position = unread;
            hasSkipped = true;
        } else if (isEvicted()) {
            // One urgent message does not justify downloading the whole backlog.
            passOverAllKeys();
        } else {
            read(log, READ_BYTES);
        }
    }

    private void passOverAllKeys() {
        List.copyOf(byKey.keySet()).forEach(key -> passOver(key, position, Priority.NONE));
        position = Long.MAX_VALUE;
    }

    private void checkKey(OffsetRecord record) {
        ByteBuffer key = keys.keyOf(record);
        if (key == null || !keyHashes.get(filterBit(key)) || arrivals.containsKey(record.offset())) {
            return;
        }
        long keyDigest = keys.digestOf(key);
        if (!byKey.containsKey(keyDigest)) {
            return;
        }
        if (backlog.hasRead(record.offset())) {
            predecessorByKey.put(keyDigest, record.offset());
        } else {
            passOver(keyDigest, record.offset(), priorityOf(record));
        }
    }

    private static int filterBit(ByteBuffer key) {
        return (key.hashCode() * 0x9E3779B9) >>> 16;
    }

    /** Drops the candidates with a key that lie after an offset. The scan that admits their blocker finds them again. */
    private void passOver(long key, long after, int blockerPriority) {
        NavigableSet<Long> offsets = byKey.get(key);
        while (!offsets.isEmpty() && offsets.last() > after) {
            firstPassedOver = Math.min(firstPassedOver, offsets.last());
            for (int lower = Math.min(blockerPriority, priority - 1); lower >= 0; lower--) {
                cursors[lower] = Math.min(cursors[lower], offsets.last());
            }
            arrivals.remove(offsets.pollLast());
        }
        if (offsets.isEmpty()) {
            byKey.remove(key);
        }
    }

    @Override
    CompletableFuture<Boolean> admit() {
        if (arrivals.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        if (hasSkipped) {
            return admitPastAllRead(List.of());
        }
        List<Long> predecessors = List.copyOf(predecessorByKey.values());
        return context.submit(
                topic,
                backlog.id(),
                new AdmitEarlyCommand(backlog.id(), context.now(), next, predecessors, List.copyOf(arrivals.values())));
    }
}
