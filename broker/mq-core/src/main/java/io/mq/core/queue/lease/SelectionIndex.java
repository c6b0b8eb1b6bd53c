package io.mq.core.queue.lease;

import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Lookahead.Entry;
import io.mq.core.backlog.RankedOffsets;
import io.mq.core.backlog.RecentOffsets;
import io.mq.core.filter.Filter;
import io.mq.core.filter.JmsFields;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.read.ReadResult;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The messages of one partition that match a {@link Selection}, shared by the members with that selection. A cursor
 * ensures that each message is tested once, so a selector that matches nothing uses no CPU while it waits.
 *
 * <p>A message's <em>header digest</em> is cached in the backlog and outlives the index. Its low four bits hold the priority
 * plus one, and the others a hash of the correlation id. A new consumer that waits for one reply thus skips other
 * replies without reading them.
 *
 * <p>Confined to the dispatcher's executor.
 */
final class SelectionIndex {
    /** The heap size of an index without matches. */
    private static final int EMPTY_HEAP_BYTES = 600;

    /** An index may grow to this size even when memory is short, so that its members make progress. */
    private static final int ASSURED_HEAP_BYTES = 5000;

    private static final int PRIORITY_BITS = 4;
    private static final int PRIORITY_MASK = (1 << PRIORITY_BITS) - 1;

    /** The number of messages examined per round. Covers one admission on top of a full read-ahead. */
    private static final int SLICE = 2 * QueueContext.MESSAGES_MAX;

    final RankedOffsets matches = new RankedOffsets();

    /** Stays empty if the selection has no key affinity. */
    final KeyOwners owners;

    /** Indexes take turns at a scan's budget, so that long searches do not starve the other members. */
    long lastTurn;

    /** The messages that the cursor does not cover, because they were admitted early or have returned to the queue. */
    private final RankedOffsets retests = new RankedOffsets();

    private final Selection selection;
    private final StateMemory memory;
    private final int[] idHashes;
    private final Set<Member> members = new HashSet<>();
    private Basis basis;
    private RecentOffsets returned;
    private long returnedPosition;
    private long cursor;
    private long chargedBytes;

    /** The index starts over when any of this changes. A repair ends the assumed matches of unreadable messages. */
    private record Basis(Backlog backlog, int seeks, long repairs, Filter groupFilter) {}

    SelectionIndex(Selection selection, StateMemory memory) {
        this.selection = selection;
        this.memory = memory;
        this.owners = new KeyOwners(memory);
        this.idHashes = selection.selector().correlationIds().stream()
                .mapToInt(SelectionIndex::hashOf)
                .sorted()
                .toArray();
    }

    static int emptyHeapBytes(Filter selector) {
        return EMPTY_HEAP_BYTES + selector.correlationIds().size() * Integer.BYTES;
    }

    static int rankOf(int priority) {
        return Priority.MAX - priority;
    }

    static int priorityOf(OptionalInt rank) {
        return rank.isPresent() ? Priority.MAX - rank.getAsInt() : Priority.NONE;
    }

    private boolean mayMatch(int digest) {
        return digest == 0 || idHashes.length == 0 || Arrays.binarySearch(idHashes, digest & ~PRIORITY_MASK) >= 0;
    }

    private static int hashOf(String correlationId) {
        return Objects.hashCode(correlationId) << PRIORITY_BITS;
    }

    static int digestOf(Record record) {
        return hashOf(record.lastHeaderValue(JmsFields.CORRELATION_ID)) | (Priority.of(record) + 1);
    }

    void add(Member member) {
        members.add(member);
    }

    /** Removes a member. Returns true if it was the last one, in which case the index has freed its memory. */
    boolean remove(Member member) {
        members.remove(member);
        owners.remove(member);
        if (members.isEmpty()) {
            matches.clear();
            retests.clear();
        }
        account();
        return members.isEmpty();
    }

    /** Makes the next {@link #advance} start over. */
    void invalidate() {
        basis = null;
    }

    /** Examines further messages, until the scan's budget ends or one needs a download. May block on the disk. */
    void advance(SelectionScan scan, Filter groupFilter) {
        Basis current = new Basis(scan.backlog, scan.lookahead.seeks(), scan.repairs, groupFilter);
        if (!current.equals(basis)) {
            basis = current;
            returned = scan.lookahead.returned(selection.selector().usesAttempt());
            startOver(scan);
        }
        invalidateReturned(scan);
        try {
            if (tryRetest(scan) && isCursorBehind(scan) && scan.hasBudget()) {
                examineSlice(scan);
                var _ = tryRetest(scan);
            }
        } finally {
            if (heapBytes() > chargedBytes || isFull()) {
                scan.lookahead.prune(matches);
            }
            account();
        }
    }

    private void startOver(SelectionScan scan) {
        matches.clear();
        retests.clear();
        returnedPosition = returned.end();
        cursor = 0;
        scan.lookahead.forEachEarly(offset -> retests.add(0, offset));
    }

    /** Discards the test results of the messages that have returned to the queue. Does not read the disk. */
    void invalidateReturned(SelectionScan scan) {
        Optional<long[]> offsets = returned.from(returnedPosition);
        if (offsets.isEmpty()) {
            startOver(scan);
            return;
        }
        for (long offset : offsets.get()) {
            returnedPosition++;
            matches.remove(offset);
            retests.add(0, offset);
        }
    }

    /**
     * Returns false if a message needs a download. Messages ahead of the cursor wait for it, or they would overtake
     * earlier matches that it has not reached.
     */
    private boolean tryRetest(SelectionScan scan) {
        while (retests.first().isPresent() && scan.hasBudget()) {
            long offset = retests.first().getAsLong();
            if (offset >= cursor && isCursorBehind(scan)) {
                break;
            }
            scan.charge(selection);
            Optional<Entry> entry = scan.lookahead.find(offset);
            if (entry.isPresent() && !tryExamine(scan, entry.get())) {
                return false;
            }
            retests.remove(offset);
        }
        return true;
    }

    /** Returns whether further rounds would examine more messages. */
    boolean isBehind(SelectionScan scan) {
        return retests.first().isPresent() || isCursorBehind(scan);
    }

    private boolean isCursorBehind(SelectionScan scan) {
        return cursor < scan.end() && !isFull();
    }

    private boolean isFull() {
        return matches.heapBytes() > ASSURED_HEAP_BYTES && !memory.hasRoomForSelections(0);
    }

    private void examineSlice(SelectionScan scan) {
        List<Entry> entries = scan.lookahead.entries(cursor, this::mayMatch, SLICE);
        for (Entry entry : entries) {
            if (entry.offset() >= scan.end()) {
                cursor = scan.end();
                return;
            }
            if (!scan.hasBudget()) {
                return;
            }
            scan.charge(selection);
            if (!tryExamine(scan, entry)) {
                return;
            }
            cursor = entry.offset() + 1;
        }
        if (entries.size() < SLICE) {
            cursor = scan.end();
        }
    }

    /** Returns false if the message needs a download. */
    private boolean tryExamine(SelectionScan scan, Entry entry) {
        int digest = entry.headerDigest();
        boolean needsRecord = !selection.selector().isAll() || (selection.isByPriority() && digest == 0);
        ReadResult<QueuedRecord> read = needsRecord ? scan.read(entry) : new ReadResult.NoRecord<>();
        if (read.isDownloading()) {
            return false;
        }
        // An unreadable message counts as a match, because its delivery is what parks or removes it.
        Optional<QueuedRecord> message = read.unlessDamaged();
        if (message.isPresent() && digest == 0) {
            digest = digestOf(message.get().record());
            scan.remember(entry, digest);
        }
        if (message.isEmpty() || message.get().matches(selection.selector(), entry.attempt())) {
            int priority = digest == 0 ? Priority.DEFAULT : (digest & PRIORITY_MASK) - 1;
            matches.add(selection.isByPriority() ? rankOf(priority) : 0, entry.offset());
        }
        return true;
    }

    private long heapBytes() {
        return matches.heapBytes() + retests.heapBytes();
    }

    private void account() {
        memory.chargeSelections(heapBytes() - chargedBytes);
        chargedBytes = heapBytes();
    }
}
