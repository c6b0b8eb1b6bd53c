package io.mq.core.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.command.CarriedBatch;
import io.mq.core.command.Command;
import io.mq.core.command.Receipt;
import io.mq.core.command.Receipts;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.PlacedAppendCommand;
import io.mq.core.journal.JournalSalvage;
import io.mq.core.message.PartitionId;
import io.mq.core.state.encryption.TopicKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Supplies the batches that a shard's logs lack from its journal. For each batch, the first matching row decides:
 *
 * <table>
 * <caption>The decision table</caption>
 * <tr><th></th><th>The batch</th><th>Action</th></tr>
 * <tr><td>1</td><td>has a receipt</td><td>copy it to the receipt's offsets, if they are missing</td></tr>
 * <tr><td>2</td><td>has none, although its command's receipts exist</td><td>skip it: it was refused</td></tr>
 * <tr><td>3</td><td>is in the recovered state</td><td>skip it: the state knows the log's end</td></tr>
 * <tr><td>4</td><td>is in a segment, or precedes one that is known to be stored</td><td>skip it</td></tr>
 * <tr><td>5</td><td>can only have been stored at the log's end, and cannot repeat a compacted batch</td><td>append it, and report that</td></tr>
 * <tr><td>6</td><td>is any other</td><td>report it as lost</td></tr>
 * </table>
 *
 * <p>A stored batch that rows 3 and 4 skip lies before the log's end. If it is missing, {@link LogRepair} therefore
 * reports its offsets. Rows 3 to 6 apply to the journal's last block, to a block before a damaged one, and to the
 * journals of older releases.
 *
 * <p>The journal is read twice, so that only the missing batches are held in memory.
 */
final class JournalCopies {

    private final ShardDraft shard;
    private final Map<PartitionId, LogRepair> logs;
    private final Predicate<RecordBatch> hasKey;

    /** The indexes whose receipts exist, as the last index of each series by its first. */
    private final NavigableMap<Long, Long> covered = new TreeMap<>();

    /** The receipts of stranded commands and of missing batches, by index. A Raft log may have one several times. */
    private final Map<Long, Set<Receipt>> receipts = new HashMap<>();

    /** Each log's end offset after some of the stranded indexes. */
    private final Map<PartitionId, NavigableMap<Long, Long>> ends = new HashMap<>();

    /** The stranded commands that are lost, and the commits whose prepare is. They may have stored anything. */
    private final List<Range> unreadable = new ArrayList<>();

    /** The batches of stranded commands that rows 1 and 2 do not decide, in journal order. */
    private final Map<PartitionId, List<Offer>> undecided = new TreeMap<>();

    /** The base offsets that rows 4 and 5 have found, by {@link Offer#number}. */
    private final Map<Long, Long> offsets = new HashMap<>();

    /**
     * A batch in the journal.
     *
     * @param number its position among all the journal's batches
     * @param isRefusable false if the state machine had no reason to refuse it
     */
    private record Offer(
            long index, long number, Content content, long timeMillis, boolean isUsable, boolean isRefusable) {}

    /** Identifies a batch without its offset. The retries of an idempotent producer differ only in their times. */
    private record Content(long producer, int epoch, long sequenceOrTime, int count, long checksum) {

        static Content of(RecordBatch batch) {
            CRC32C crc = new CRC32C();
            crc.update(batch.bytes().position(RecordBatch.HEADER_BYTES));
            long sequenceOrTime = batch.producerId() != 0 ? batch.baseSequence() : batch.appendTimeMillis();
            return new Content(
                    batch.producerId(), batch.producerEpoch(), sequenceOrTime, batch.count(), crc.getValue());
        }
    }

    JournalCopies(ShardDraft shard, Map<PartitionId, LogRepair> logs, Predicate<RecordBatch> hasKey) {
        this.shard = shard;
        this.logs = logs;
        this.hasKey = hasKey;
    }

    private boolean isNeeded() {
        return !shard.isComplete()
                || logs.values().stream().anyMatch(log -> !log.missing().isEmpty());
    }

    /** Reads the receipts, and extends each log's known offsets to the end that they show. */
    void readReceipts() throws IOException {
        if (isNeeded()) {
            shard.read(new Survey());
            undecided.values().forEach(offers -> offers.removeIf(offer -> isCovered(offer.index, offer.index)));
            undecided.values().removeIf(List::isEmpty);
        }
    }

    /** Passes the journal's batches to {@link #offered}, with the same numbers in each pass. */
    private abstract class Pass implements JournalSalvage.Visitor {
        private final JournaledBatches batches = new JournaledBatches(shard.image());
        private long number;

        /** Returns false if the command's batches are unknown. */
        final boolean tryOffer(long index, Command<?> command) throws IOException {
            Optional<List<CarriedBatch>> offered = batches.of(command);
            for (CarriedBatch batch : offered.orElse(List.of())) {
                if (logs.containsKey(batch.log())) {
                    offered(index, number++, command, batch);
                }
            }
            return offered.isPresent();
        }

        abstract void offered(long index, long number, Command<?> command, CarriedBatch batch) throws IOException;
    }

    private final class Survey extends Pass {
        private final Map<PartitionId, List<Range>> gaps = new HashMap<>();
        private long nextIndex = shard.appliedIndex() + 1;

        Survey() {
            logs.forEach((id, log) -> gaps.put(id, log.missing()));
        }

        @Override
        public void visit(Receipts block) {
            cover(block.after() + 1, block.through());
            block.ends().ifPresent(all -> {
                logs.keySet().forEach(log -> reached(log, block.through(), 0));
                all.forEach(end -> reached(end.log(), block.through(), end.offset()));
            });
            for (Receipt receipt : block.stored()) {
                reached(receipt.log(), receipt.index(), receipt.endOffset());
                Range range = new Range(receipt.baseOffset(), receipt.endOffset());
                if (!shard.hasWholeCheckpoint()
                        || receipt.index() > shard.appliedIndex()
                        || gaps.getOrDefault(receipt.log(), List.of()).stream().anyMatch(range::overlaps)) {
                    receipts.computeIfAbsent(receipt.index(), first -> new LinkedHashSet<>())
                            .add(receipt);
                }
            }
        }

        @Override
        public void visit(long index, List<Command<?>> commands) throws IOException {
            if (index > nextIndex) {
                unreadable.add(new Range(nextIndex, index));
            }
            nextIndex = Math.max(nextIndex, index + 1);
            for (Command<?> command : commands) {
                if (!tryOffer(index, command)) {
                    unreadable.add(new Range(index, index + 1));
                }
                // A large batch's header is its own receipt.
                if (command instanceof PlacedAppendCommand placed) {
                    reached(
                            placed.partition(),
                            index,
                            RecordBatch.wrap(placed.header()).nextOffset());
                }
            }
        }

        @Override
        void offered(long index, long number, Command<?> command, CarriedBatch offered) {
            if (index > shard.appliedIndex()) {
                RecordBatch batch = offered.batch();
                boolean isPlain = command instanceof AppendCommand
                        && batch.producerId() == 0
                        && (batch.isEncrypted()
                                || shard.image().rows(TopicKeys.KEYS).isEmpty());
                undecided
                        .computeIfAbsent(offered.log(), first -> new ArrayList<>())
                        .add(new Offer(
                                index,
                                number,
                                Content.of(batch),
                                batch.appendTimeMillis(),
                                hasKey.test(batch),
                                !isPlain));
            }
        }
    }

    private void reached(PartitionId log, long index, long end) {
        if (logs.containsKey(log)) {
            logs.get(log).reached(end);
            if (index >= shard.appliedIndex()) {
                endsOf(log).merge(index, end, Math::max);
            }
        }
    }

    private NavigableMap<Long, Long> endsOf(PartitionId log) {
        return ends.computeIfAbsent(
                log,
                first ->
                        new TreeMap<>(Map.of(shard.appliedIndex(), logs.get(log).recordedEnd())));
    }

    private void cover(long first, long last) {
        Map.Entry<Long, Long> before = covered.floorEntry(first);
        covered.merge(before != null && before.getValue() >= first - 1 ? before.getKey() : first, last, Math::max);
    }

    private boolean isCovered(long first, long last) {
        Map.Entry<Long, Long> series = covered.floorEntry(first);
        return series != null && series.getValue() >= last;
    }

    /**
     * Copies the missing batches.
     *
     * @param stranded receives each stored batch of a stranded command, with its base offset
     */
    void fill(ObjLongConsumer<CarriedBatch> stranded) throws IOException {
        for (Map.Entry<PartitionId, List<Offer>> log : undecided.entrySet()) {
            decide(log.getKey(), log.getValue());
        }
        if (receipts.isEmpty() && offsets.isEmpty()) {
            return;
        }
        Map<PartitionId, List<Range>> gaps = new HashMap<>();
        logs.forEach((id, log) -> gaps.put(id, log.missing()));
        shard.read(new Pass() {
            @Override
            public void visit(long index, List<Command<?>> commands) throws IOException {
                for (Command<?> command : commands) {
                    tryOffer(index, command);
                }
            }

            @Override
            void offered(long index, long number, Command<?> command, CarriedBatch batch) throws IOException {
                Optional<Long> offset = takeReceipt(index, batch).or(() -> Optional.ofNullable(offsets.get(number)));
                if (offset.isPresent() && hasKey.test(batch.batch())) {
                    logs.get(batch.log()).insert(batch.batch(), offset.get(), gaps.get(batch.log()));
                    if (index > shard.appliedIndex()) {
                        stranded.accept(batch, offset.get());
                    }
                }
            }
        });
    }

    /** Uses a receipt up, so that equal batches of one index each get their own. */
    private Optional<Long> takeReceipt(long index, CarriedBatch batch) {
        Optional<Receipt> found = receipts.getOrDefault(index, Set.of()).stream()
                .filter(receipt -> receipt.isFor(batch))
                .findFirst();
        found.ifPresent(receipt -> receipts.get(index).remove(receipt));
        return found.map(Receipt::baseOffset);
    }

    /** Applies rows 4 to 6 to one log. */
    private void decide(PartitionId id, List<Offer> offers) throws IOException {
        LogRepair log = logs.get(id);
        NavigableMap<Long, Long> known = endsOf(id);
        Map<Content, NavigableMap<Long, Long>> timesByOffset = new HashMap<>();
        offers.forEach(offer -> timesByOffset.put(offer.content, new TreeMap<>()));
        log.forEachLocalBatch(batch -> Optional.ofNullable(timesByOffset.get(Content.of(batch)))
                .ifPresent(found -> found.put(batch.baseOffset(), batch.appendTimeMillis())));

        List<Offer> newest = new ArrayList<>();
        for (Offer offer : offers) {
            NavigableMap<Long, Long> found = timesByOffset.get(offer.content);
            Long offset = found.ceilingKey(known.floorEntry(offer.index).getValue());
            boolean isRetry = offer.content.producer != 0 && !found.isEmpty();
            if (offset != null && found.get(offset) == offer.timeMillis) {
                offsets.put(offer.number, offset);
                known.put(offer.index, offset + offer.content.count);
                newest.clear();
            } else if (!isRetry && known.tailMap(offer.index, false).isEmpty()) {
                newest.add(offer);
            }
        }

        long first = known.lastEntry().getValue();
        long next = first;
        long unplaced = 0;
        boolean isCertain =
                new Range(first, log.known().end()).without(log.missing()).isEmpty();
        for (Offer offer : newest) {
            // A retry whose original compaction has removed would bring back old values.
            boolean mayUndoCompaction = offer.isRefusable && log.versions().cleanedEnd() > 0;
            isCertain &= offer.isUsable
                    && !mayUndoCompaction
                    && isReadable(Math.min(known.lastKey() + 1, offer.index), offer.index);
            if (isCertain) {
                offsets.put(offer.number, next);
                next += offer.content.count;
            } else {
                unplaced += offer.content.count;
            }
            // After a batch that may have been refused, the next one has two possible offsets.
            isCertain &= !offer.isRefusable;
        }
        log.endWithoutReceipts(new Range(first, next), unplaced);
    }

    /** Returns whether each command between two indexes, both included, is readable or has its receipts. */
    private boolean isReadable(long first, long last) {
        return unreadable.stream()
                .map(range -> new Range(Math.max(range.start(), first), Math.min(range.end(), last + 1)))
                .allMatch(range -> range.count() <= 0 || isCovered(range.start(), range.end() - 1));
    }
}
