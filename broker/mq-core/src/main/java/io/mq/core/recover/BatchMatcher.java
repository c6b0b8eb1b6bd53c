package io.mq.core.recover;

import io.mq.batch.RecordBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Determines the offsets of one log's batches in the journal. The journal does not record offsets, so when a replay is
 * impossible they are inferred from the neighbouring batches that the segments still contain.
 *
 * <p>In this file's examples, a letter is a batch of ten messages, and a dot is a batch that the segments have lost.
 *
 * <pre>
 * journal    a  b  c  d  e  f
 * segments   a  .  .  d
 * offset     0  10 20 30
 * </pre>
 *
 * <p>Here a and d match stored batches. Since b and c have exactly the 20 messages that the gap lacks, they get the
 * offsets 10 and 20. Then e and f are appended at 40 and 50.
 */
final class BatchMatcher {

    /** How far before the journal's oldest batch to search the segments for the original of a retried batch. */
    private static final long RETRY_MILLIS = Duration.ofHours(1).toMillis();

    /** Batches are timestamped before they are ordered, so timestamps in a log can go backwards by this much. */
    private static final long REORDERING_MILLIS = 1000;

    private final List<Journaled> batches = new ArrayList<>();
    private final List<Range> placedOffsets = new ArrayList<>();

    /** The journaled attempts to send each batch of an idempotent producer, oldest first. */
    private final Map<Fingerprint, List<Journaled>> attempts = new HashMap<>();

    /** The times of the stored batches that may match journaled ones, by base offset. */
    private final Map<Long, Long> storedTimes = new HashMap<>();

    /**
     * The stored batches from the journal's time that the journal lacks, as base offsets by end offset. A commit appends
     * such batches if its prepare was only in a lost checkpoint.
     *
     * <p>If the journal has {@code a b c d} and the segments {@code a . x . d}, then x is such a batch, and this maps
     * 30 to 20. That lets b get offset 10 and c offset 30.
     */
    private final Map<Long, Long> unjournaled = new HashMap<>();

    /**
     * The stored batches that were encrypted after they were journaled, and whose header fits several journaled
     * batches. Only their position can identify them, so they are matched like gaps.
     *
     * <p>Suppose that b and c have the same time and size, and that an encrypted batch at offset 10 could be either,
     * while 20 to 29 are lost. Then 10 to 29 count as one gap. Both batches get their offsets, and only c is missing.
     */
    private final Set<Range> ambiguous = new HashSet<>();

    private boolean hasSeenLastBatch;

    /** The number of batches before the last command that allows compaction. No later one can have been compacted. */
    private int beforeCompaction;

    /** The number of batches before the last gap in the journal, which may have had such a command. */
    private int beforeGap;

    /** A batch in the journal. */
    static final class Journaled {
        private final Fingerprint fingerprint;
        /** Empty if the batch is encrypted in the journal. */
        private final Optional<Fingerprint> plaintextHeader;

        private final long timeMillis;
        private final int epoch;
        private final boolean isApplied;
        private long offset = -1;
        private boolean isMissing;
        private boolean isTransactional;
        private long opens;

        /** Whether its epoch or sequence cannot follow its producer's previous batch, so that it was probably refused. */
        private boolean isOutOfSequence;

        /** Whether another attempt stands for this batch, so that this one has no place in the log. */
        private boolean isRepeat;

        private OptionalLong recordedOffset = OptionalLong.empty();

        private Journaled(RecordBatch batch, boolean isApplied) {
            this.fingerprint = Fingerprint.of(batch);
            this.plaintextHeader = batch.isEncrypted() ? Optional.empty() : Optional.of(Fingerprint.ofHeader(batch));
            this.timeMillis = batch.appendTimeMillis();
            this.epoch = batch.producerEpoch();
            this.isApplied = isApplied;
        }

        /** Returns the base offset, or -1 if the batch does not belong in the log. */
        long offset() {
            return offset;
        }

        boolean isMissing() {
            return isMissing;
        }

        /**
         * Returns whether the producer's state shows the batch outside the gaps. For example, a batch was stored at
         * offset 0 before the journal began, and the journal has only its retry. That must not fill a gap at 50 to 59.
         */
        private boolean isRecordedOutside(List<Range> gaps) {
            return recordedOffset.stream()
                    .mapToObj(base -> new Range(base, base + fingerprint.count))
                    .anyMatch(recorded -> gaps.stream().noneMatch(recorded::overlaps));
        }

        /** Returns whether it belongs to an applied transaction, whose outcome the journal does not show. */
        private boolean mayBeRefused() {
            return isApplied && isTransactional;
        }

        /** Opening a producer fences its previous epoch. */
        private boolean canFollow(Journaled previous) {
            return epoch > previous.epoch
                    || (opens == previous.opens
                            && sequencePlus(0).equals(previous.sequencePlus(previous.fingerprint.count)));
        }

        private Range offsets() {
            return new Range(offset, offset + fingerprint.count);
        }

        /** Kafka's sequence numbers wrap around at 2^31. */
        private Sequence sequencePlus(int records) {
            return new Sequence(
                    fingerprint.producer, epoch, (fingerprint.sequenceOrTime + records) & Integer.MAX_VALUE);
        }
    }

    private record Sequence(long producer, int epoch, long number) {}

    /** Identifies a batch across retries, which differ in their timestamps and, if encrypted, in their bytes. */
    private record Fingerprint(long producer, long sequenceOrTime, int count, long content) {

        static Fingerprint of(RecordBatch batch) {
            if (batch.producerId() != 0 && batch.isEncrypted()) {
                return withContent(batch, batch.producerEpoch());
            }
            CRC32C crc = new CRC32C();
            crc.update(batch.bytes().position(RecordBatch.HEADER_BYTES));
            return withContent(batch, crc.getValue());
        }

        /** Returns what stays the same when a stored batch is encrypted later. */
        static Fingerprint ofHeader(RecordBatch batch) {
            return withContent(batch, batch.uncompressedSize());
        }

        private static Fingerprint withContent(RecordBatch batch, long content) {
            return new Fingerprint(
                    batch.producerId(),
                    batch.producerId() != 0 ? batch.baseSequence() : batch.appendTimeMillis(),
                    batch.count(),
                    content);
        }
    }

    /**
     * @param isApplied whether the log's recorded end already accounts for the batch
     * @param recordedOffset the base offset that the state of its producer shows
     * @param opens how often the journal has opened its producer before it
     */
    Journaled add(
            RecordBatch batch, boolean isApplied, boolean isTransactional, OptionalLong recordedOffset, long opens) {
        Journaled added = new Journaled(batch, isApplied);
        added.opens = opens;
        added.recordedOffset = recordedOffset;
        added.isTransactional = isTransactional;
        batches.add(added);
        if (batch.producerId() != 0) {
            added.isRepeat = attempts.containsKey(added.fingerprint);
            attempts.computeIfAbsent(added.fingerprint, first -> new ArrayList<>(1))
                    .add(added);
        }
        return added;
    }

    /** Adds a large batch, of which the journal has only the header. That header has the offset. */
    void addPlaced(RecordBatch header) {
        Journaled placed = new Journaled(header, true);
        placed.offset = header.baseOffset();
        batches.add(placed);
        placedOffsets.add(new Range(header.baseOffset(), header.nextOffset()));
    }

    void addCompaction() {
        beforeCompaction = batches.size();
    }

    void addGap() {
        beforeGap = batches.size();
    }

    /** Sets the offsets of the added batches. */
    void match(LogRepair log, SegmentCopies copies) throws IOException {
        findStored(log, copies);
        chooseAttempts();
        markOutOfSequence();
        List<Range> gaps = findGaps(log);
        List<Journaled> pending = new ArrayList<>();
        long next = log.known().start();
        boolean hasMatch = false;
        for (Journaled batch : batches) {
            if (batch.isRepeat || (batch.offset < 0 && batch.isRecordedOutside(gaps))) {
                continue;
            }
            if (batch.offset < 0 && batch.mayBeRefused() && !hasMatch) {
                // The journal begins with a transaction's batch t, then d matches at 30, and 20 to 29 are lost.
                // Although t fits, it may have been refused, and the lost batch may be older than the journal.
                pending.clear();
            } else if (batch.offset < 0) {
                pending.add(batch);
            } else if (batch.offset + batch.fingerprint.count > next) {
                Range between = new Range(Math.min(next, batch.offset), batch.offset);
                if (hasMatch && gaps.contains(between)) {
                    fillBetween(pending, between);
                } else {
                    fillBefore(pending, between, gaps, !hasMatch);
                }
                pending.clear();
                next = batch.offset + batch.fingerprint.count;
                hasMatch = true;
            }
        }
        long end = log.known().end();
        // Without a match, the journal may begin where the stored batches end. If it has only e and f, and the log has
        // lost its last offsets, 40 to 59, then they fill those.
        long tailStart =
                hasMatch || gaps.isEmpty() ? next : gaps.get(gaps.size() - 1).start();
        Set<Journaled> cleaned = findCleaned(log);
        List<Journaled> uncleaned = without(pending, cleaned::contains);
        // With a b c d in the journal, a and b compacted, and 20 to 39 lost, it is c and d that fill the gap.
        long cleanedEnd = log.versions().cleanedEnd();
        boolean isAligned =
                fill(hasMatch || tailStart < cleanedEnd ? pending : uncleaned, new Range(tailStart, end), gaps)
                        || fill(uncleaned, new Range(cleanedEnd, end), gaps)
                        || (hasMatch ? next == end : hasSeenLastBatch);
        // If nothing ties the journal to the log's end, the time decides. With offset 99 from 12:00, a batch from 12:01
        // is appended at 100. One from 11:00 is not: it was probably tiered or deleted by retention.
        long timeMin = isAligned ? Long.MIN_VALUE : log.lastTimeMillis() + (log.endsInTier() ? 1 : -REORDERING_MILLIS);
        place(
                uncleaned.stream()
                        .filter(batch -> batch.offset < 0 && !batch.isApplied && batch.timeMillis >= timeMin)
                        .toList(),
                end);
    }

    /**
     * Chooses the attempt that stored each batch, and gives it the batch's match. If one producer's attempts are
     * {@code b a b b}, that is the second b: the first was refused, and the third was a duplicate.
     *
     * <p>If no attempt has the time of the stored batch, all repeat one from before the journal. With {@code a b} in
     * the segments and {@code a c b} in the journal, c therefore does not belong between them.
     */
    private void chooseAttempts() {
        Map<Fingerprint, List<Journaled>> undecided = new HashMap<>();
        Set<Sequence> awaited = new HashSet<>();
        attempts.forEach((fingerprint, all) -> {
            Journaled first = all.get(0);
            first.isRepeat = true;
            List<Journaled> candidates = all.stream()
                    .filter(each -> storedTimes.getOrDefault(first.offset, each.timeMillis) == each.timeMillis)
                    .toList();
            if (!candidates.isEmpty()) {
                undecided.put(fingerprint, candidates);
                awaited.add(first.sequencePlus(fingerprint.count));
            }
        });
        for (Journaled batch : batches) {
            List<Journaled> candidates = undecided.getOrDefault(batch.fingerprint, List.of());
            int index = candidates.indexOf(batch);
            if (index >= 0 && (index == candidates.size() - 1 || !awaited.contains(batch.sequencePlus(0)))) {
                Journaled first = attempts.get(batch.fingerprint).get(0);
                undecided.remove(batch.fingerprint);
                awaited.remove(first.sequencePlus(batch.fingerprint.count));
                long offset = first.offset;
                first.offset = -1;
                batch.offset = offset;
                batch.isRepeat = false;
            }
        }
    }

    private void markOutOfSequence() {
        Map<Long, Journaled> lastStored = new HashMap<>();
        for (Journaled batch : batches) {
            if (batch.fingerprint.producer != 0 && !batch.isRepeat) {
                Journaled previous = lastStored.get(batch.fingerprint.producer);
                batch.isOutOfSequence =
                        batch.offset < 0 && !batch.isApplied && previous != null && !batch.canFollow(previous);
                if (!batch.isOutOfSequence) {
                    lastStored.put(batch.fingerprint.producer, batch);
                }
            }
        }
    }

    /** Returns the offsets that unmatched batches may have, with adjacent ranges joined. */
    private List<Range> findGaps(LogRepair log) {
        List<Range> open = new ArrayList<>(log.missing());
        open.addAll(ambiguous);
        List<Range> taken = new ArrayList<>(log.known().without(open));
        // A large batch's header has its offsets, even if the batch itself is lost. If 10 to 39 are lost and the header
        // says 20 to 29, then 10 to 19 and 30 to 39 are separate gaps.
        taken.addAll(placedOffsets);
        return log.known().without(taken);
    }

    /**
     * Returns the batches that compaction may have changed or removed. They have no match, but are not missing. The
     * batch that ends the compacted offsets always keeps its time, and marks the last of them.
     *
     * <p>Suppose that the journal has {@code a b c}, and that compaction has rewritten offsets 0 to 19. The stored
     * batch that ends at 19 has b's time, so this returns a and b. Appending them again would bring back old values.
     */
    private Set<Journaled> findCleaned(LogRepair log) throws IOException {
        OptionalLong lastTime = log.lastCleanedTimeMillis();
        if (lastTime.isEmpty()) {
            return Set.of();
        }
        for (int count = Math.max(beforeCompaction, beforeGap); count > 0; count--) {
            Journaled last = batches.get(count - 1);
            if (!last.isRepeat && last.timeMillis == lastTime.getAsLong()) {
                return Set.copyOf(batches.subList(0, count));
            }
        }
        // That batch precedes the journal, or was in a gap.
        return batches.subList(0, beforeGap).stream()
                .filter(batch -> batch.timeMillis <= lastTime.getAsLong())
                .collect(Collectors.toSet());
    }

    /**
     * Returns where the journal's batches between two matches must end. For the segments {@code a . x d}, where the
     * journal lacks x, that is offset 20 instead of 30.
     */
    private long endOfJournaled(Range between) {
        long end = between.end();
        while (end > between.start() && unjournaled.containsKey(end)) {
            end = unjournaled.get(end);
        }
        return end;
    }

    private void findStored(LogRepair log, SegmentCopies copies) throws IOException {
        Map<Fingerprint, Set<Long>> offsets = new HashMap<>();
        List<Journaled> distinct =
                batches.stream().filter(batch -> !batch.isRepeat).toList();
        Map<Fingerprint, List<Journaled>> wanted =
                distinct.stream().collect(Collectors.groupingBy(batch -> batch.fingerprint));
        Map<Fingerprint, Set<Long>> encryptedLater = new HashMap<>();
        Map<Fingerprint, List<Journaled>> plaintext = distinct.stream()
                .filter(batch -> batch.plaintextHeader.isPresent())
                .collect(Collectors.groupingBy(batch -> batch.plaintextHeader.orElseThrow()));
        long oldest =
                batches.stream().mapToLong(batch -> batch.timeMillis).min().orElseThrow();
        log.forEachBatchSince(oldest - RETRY_MILLIS, copies, stored -> {
            Fingerprint fingerprint = Fingerprint.of(stored);
            Fingerprint header = Fingerprint.ofHeader(stored);
            if (attempts.containsKey(fingerprint) || plaintext.containsKey(header)) {
                storedTimes.put(stored.baseOffset(), stored.appendTimeMillis());
            }
            if (wanted.containsKey(fingerprint)) {
                offsets.computeIfAbsent(fingerprint, first -> new TreeSet<>()).add(stored.baseOffset());
            } else if (stored.isEncrypted() && plaintext.containsKey(header)) {
                encryptedLater.computeIfAbsent(header, first -> new TreeSet<>()).add(stored.baseOffset());
            } else if (stored.appendTimeMillis() >= oldest && !isCompacted(stored, log)) {
                unjournaled.put(stored.nextOffset(), stored.baseOffset());
            }
            hasSeenLastBatch |= stored.nextOffset() == log.known().end();
        });
        offsets.forEach((fingerprint, found) -> assign(wanted.get(fingerprint), found));
        encryptedLater.forEach((header, found) -> {
            List<Journaled> candidates = plaintext.get(header).stream()
                    .filter(batch -> batch.offset < 0 || found.contains(batch.offset))
                    .toList();
            if (found.size() >= candidates.size()) {
                assign(candidates, found);
            } else {
                found.forEach(offset -> ambiguous.add(new Range(offset, offset + header.count)));
            }
        });
    }

    /** Compaction changes and merges batches, so the journal may have them in their original form. */
    private static boolean isCompacted(RecordBatch stored, LogRepair log) {
        return stored.isSparse() && stored.baseOffset() < log.versions().cleanedEnd();
    }

    /**
     * Batches that were published in the same millisecond can share a fingerprint. If the segments have more of them
     * than the journal, skips the earliest, which predate the journal.
     *
     * <p>With equal batches at the offsets 0, 10 and 20, and two of them in the journal, those two get 10 and 20.
     */
    private static void assign(List<Journaled> equal, Set<Long> offsets) {
        Iterator<Journaled> next = equal.iterator();
        offsets.stream()
                .skip(Math.max(0, offsets.size() - equal.size()))
                .forEach(offset -> next.next().offset = offset);
    }

    /**
     * Fills the gap between two matches from the batches that the journal has between them.
     *
     * <p>With {@code a b c d} in the journal and {@code a . d} in the segments, only one of b and c was stored. If b is
     * out of sequence, or only b is of a kind that can be refused, or only c has the gap's size, c gets offset 10. If
     * nothing tells them apart, 10 to 19 stay lost: a wrong guess would drop an acknowledged batch without a report.
     */
    private void fillBetween(List<Journaled> pending, Range gap) {
        List<Journaled> inSequence = without(pending, batch -> batch.isOutOfSequence);
        long surplus = messageCount(pending) - gap.count();
        List<Journaled> ofSurplusSize = pending.stream()
                .filter(batch -> !batch.isApplied && batch.fingerprint.count == surplus)
                .toList();
        Stream.of(
                        pending,
                        without(pending, Journaled::mayBeRefused),
                        inSequence,
                        without(inSequence, batch -> batch.isTransactional),
                        without(pending, batch -> !batch.isApplied && batch.fingerprint.producer != 0),
                        ofSurplusSize.size() == 1 ? without(pending, ofSurplusSize::contains) : pending)
                .filter(candidates -> messageCount(candidates) == gap.count())
                .findFirst()
                .ifPresent(stored -> place(stored, gap.start()));
    }

    private static long messageCount(List<Journaled> batches) {
        return batches.stream().mapToLong(batch -> batch.fingerprint.count).sum();
    }

    private static List<Journaled> without(List<Journaled> batches, Predicate<Journaled> isLeftOut) {
        return batches.stream().filter(isLeftOut.negate()).toList();
    }

    /**
     * Assigns the offsets in {@code range} to a prefix of {@code batches}, and returns whether it did. The range must
     * be one of the gaps, and the prefix must fill it exactly and include every applied batch.
     */
    private boolean fill(List<Journaled> batches, Range range, List<Range> gaps) {
        int used = 0;
        long count = 0;
        while (used < batches.size() && (count < range.count() || batches.get(used).isApplied)) {
            count += batches.get(used++).fingerprint.count;
        }
        boolean fits = count == range.count() && gaps.contains(range);
        if (fits) {
            place(batches.subList(0, used), range.start());
        }
        return fits;
    }

    /**
     * Fills the gaps at the end of a range with the last batches. The earlier ones may have been tiered or deleted.
     *
     * <p>Suppose that the journal has {@code a b c d}, retention has deleted a, 10 to 29 are lost, and d matches at 30.
     * Counting back from d gives c offset 20 and b offset 10. If the journal begins with c instead, and c is not yet
     * applied, c still gets 20, while 10 to 19 stay lost.
     *
     * @param isJournalStart whether no batch precedes them in the journal, which may then begin inside the gap
     */
    private void fillBefore(List<Journaled> batches, Range between, List<Range> gaps, boolean isJournalStart) {
        long end = endOfJournaled(between);
        long start = end;
        for (int first = batches.size() - 1; first >= 0 && !batches.get(first).mayBeRefused(); first--) {
            start -= batches.get(first).fingerprint.count;
            if (gaps.contains(new Range(start, end))) {
                place(batches.subList(first, batches.size()), start);
                if (start > between.start() && unjournaled.containsKey(start)) {
                    // A stored batch that the journal lacks may separate this gap from another.
                    fillBefore(batches.subList(0, first), new Range(between.start(), start), gaps, isJournalStart);
                }
                return;
            }
        }
        Range needed = new Range(start, end);
        if (isJournalStart
                && batches.stream().noneMatch(batch -> batch.isApplied)
                && needed.without(gaps).isEmpty()) {
            place(batches, start);
        }
    }

    private static boolean contradictsProducers(List<Journaled> batches, long firstOffset) {
        long offset = firstOffset;
        for (Journaled batch : batches) {
            if (batch.recordedOffset.orElse(offset) != offset) {
                return true;
            }
            offset += batch.fingerprint.count;
        }
        return false;
    }

    private void place(List<Journaled> batches, long firstOffset) {
        if (contradictsProducers(batches, firstOffset)) {
            return;
        }
        long offset = firstOffset;
        for (Journaled batch : batches) {
            batch.offset = offset;
            batch.isMissing = ambiguous.stream().noneMatch(batch.offsets()::overlaps);
            offset += batch.fingerprint.count;
        }
    }
}
