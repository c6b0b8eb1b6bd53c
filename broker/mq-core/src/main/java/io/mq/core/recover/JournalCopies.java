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
import io.mq.core.recover.JournaledBatches.Offered;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.producer.KafkaSequences;
import io.mq.core.storage.OffsetRanges;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * <tr><td>5</td><td>can only have been stored at the log's end, and does not seem to repeat a batch</td><td>append it, and report that</td></tr>
 * <tr><td>6</td><td>is any other</td><td>report it as lost</td></tr>
 * </table>
 *
 * <p>A stored batch that rows 3 and 4 skip lies before the log's end. If it is missing, {@link LogRepair} therefore
 * reports its offsets. Rows 3 to 6 apply to the journal's last block, to a block before a damaged one, and to the
 * journals of older releases.
 *
 * <p>The journal is read up to three times, so that only the missing batches are held in memory, and so that rows 4 to 6
 * see the batches that row 1 has copied.
 */
final class JournalCopies {

    private final ShardDraft shard;
    private final Map<PartitionId, LogRepair> logs;
    private final Predicate<RecordBatch> hasKey;

    /** The indexes whose receipts exist. In a Raft log, the ranges of different leaders overlap in any order. */
    private OffsetRanges covered = OffsetRanges.unbounded();

    /** Each log's end offset after some of the stranded indexes. */
    private final Map<PartitionId, NavigableMap<Long, Long>> ends = new HashMap<>();

    /** The stranded commands that are lost, and the commits whose prepare is. They may have stored anything. */
    private final List<Range> unreadable = new ArrayList<>();

    /** The batches of stranded commands that rows 1 and 2 do not decide, by index. */
    private final NavigableMap<Long, List<Offer>> undecided = new TreeMap<>();

    /** The base offsets that rows 4 and 5 have found, by {@link Offer#number}. */
    private final Map<Long, Long> offsets = new HashMap<>();

    /**
     * A batch in the journal.
     *
     * @param number its position among all the journal's batches
     * @param isUsable false if row 5 must not append it
     * @param isRefusable false if the state machine had no reason to refuse it
     */
    private record Offer(
            PartitionId log, long index, long number, Content content, boolean isUsable, boolean isRefusable) {}

    /** Identifies a batch without its offset. */
    private record Content(Sequence sequence, long timeMillis, int count, long checksum) {

        static Content of(RecordBatch batch) {
            CRC32C crc = new CRC32C();
            crc.update(batch.bytes().position(RecordBatch.HEADER_BYTES));
            return new Content(Sequence.of(batch), batch.appendTimeMillis(), batch.count(), crc.getValue());
        }
    }

    /**
     * What the retries of an idempotent producer have in common. Their times and ciphertexts differ, and so may their
     * epochs, unless each epoch has its own sequence numbers.
     */
    private record Sequence(long producer, int epoch, int number) {

        static Sequence of(RecordBatch batch) {
            int epoch = KafkaSequences.isMarked(batch.producerEpoch()) ? batch.producerEpoch() : 0;
            return new Sequence(batch.producerId(), epoch, batch.baseSequence());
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
        }
    }

    /** Passes the journal's batches to {@link #offered}, with the same numbers in each pass. */
    private abstract class Pass implements JournalSalvage.Visitor {
        private final JournaledBatches batches = new JournaledBatches(shard.image());
        private long number;

        @Override
        public void visit(long index, List<Command<?>> commands) throws IOException {
            for (Command<?> command : commands) {
                tryOffer(index, command);
            }
        }

        /** Returns false if the command's batches are unknown. */
        final boolean tryOffer(long index, Command<?> command) throws IOException {
            Optional<List<Offered>> offered = batches.of(command);
            for (Offered batch : offered.orElse(List.of())) {
                if (logs.containsKey(batch.carried().log())) {
                    offered(index, number++, command, batch);
                }
            }
            return offered.isPresent();
        }

        abstract void offered(long index, long number, Command<?> command, Offered offered) throws IOException;
    }

    private final class Survey extends Pass {
        private long nextIndex = shard.logsIndex() + 1;

        @Override
        public void visit(Receipts block) {
            covered.add(block.after() + 1, block.through() + 1);
            block.ends().ifPresent(all -> {
                logs.keySet().forEach(log -> reached(log, block.through(), 0));
                all.forEach(end -> reached(end.log(), block.through(), end.offset()));
            });
            block.stored().forEach(receipt -> reached(receipt.log(), receipt.index(), receipt.endOffset()));
            undecided.subMap(block.after(), false, block.through(), true).clear();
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
        void offered(long index, long number, Command<?> command, Offered offered) {
            if (index > shard.logsIndex()) {
                RecordBatch batch = offered.carried().batch();
                boolean isUsable = hasKey.test(batch) && !offered.isSuperseded();
                boolean isPlain = command instanceof AppendCommand
                        && batch.producerId() == 0
                        && (batch.isEncrypted()
                                || shard.image().rows(TopicKeys.KEYS).isEmpty());
                undecided
                        .computeIfAbsent(index, first -> new ArrayList<>())
                        .add(new Offer(offered.carried().log(), index, number, Content.of(batch), isUsable, !isPlain));
            }
        }
    }

    private void reached(PartitionId log, long index, long end) {
        if (logs.containsKey(log)) {
            logs.get(log).reached(end);
            if (index >= shard.logsIndex()) {
                endsOf(log).merge(index, end, Math::max);
            }
        }
    }

    private NavigableMap<Long, Long> endsOf(PartitionId log) {
        return ends.computeIfAbsent(
                log,
                first -> new TreeMap<>(Map.of(shard.logsIndex(), logs.get(log).recordedEnd())));
    }

    /**
     * Copies the missing batches.
     *
     * @param stranded receives each stored batch of a stranded command, with its base offset
     */
    void fill(ObjLongConsumer<CarriedBatch> stranded) throws IOException {
        if (!covered.isEmpty()) {
            shard.read(new Copy(stranded));
        }
        Map<PartitionId, List<Offer>> byLog = undecided.values().stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(Offer::log, TreeMap::new, Collectors.toList()));
        for (Map.Entry<PartitionId, List<Offer>> log : byLog.entrySet()) {
            decide(log.getKey(), log.getValue());
        }
        if (!offsets.isEmpty()) {
            // The receipts have been used.
            covered = OffsetRanges.unbounded();
            shard.read(new Copy(stranded));
        }
    }

    /** Copies the batches of the {@link #covered} commands by their receipts, and those that have {@link #offsets}. */
    private final class Copy extends Pass {
        private final ObjLongConsumer<CarriedBatch> stranded;
        private final Map<PartitionId, List<Range>> gaps = new HashMap<>();

        /** The batches whose receipts are still to come, by index. */
        private final NavigableMap<Long, Deque<CarriedBatch>> waiting = new TreeMap<>();

        Copy(ObjLongConsumer<CarriedBatch> stranded) {
            this.stranded = stranded;
            logs.forEach((id, log) -> gaps.put(id, log.missing()));
        }

        @Override
        void offered(long index, long number, Command<?> command, Offered offered) throws IOException {
            CarriedBatch batch = offered.carried();
            if (offsets.containsKey(number)) {
                copy(index, batch, offsets.get(number));
            } else if (covered.contains(index, index + 1)) {
                waiting.computeIfAbsent(index, first -> new ArrayDeque<>()).add(batch);
            }
        }

        /** A receipt uses its batch up, because one index can have equal batches, and a Raft log can repeat receipts. */
        @Override
        public void visit(Receipts block) throws IOException {
            Map<Long, Deque<CarriedBatch>> answered = waiting.subMap(block.after(), false, block.through(), true);
            for (Receipt receipt : block.stored()) {
                Optional<CarriedBatch> found = Stream.ofNullable(answered.get(receipt.index()))
                        .flatMap(Deque::stream)
                        .filter(receipt::isFor)
                        .findFirst();
                if (found.isPresent()) {
                    answered.get(receipt.index()).remove(found.get());
                    copy(receipt.index(), found.get(), receipt.baseOffset());
                }
            }
            answered.clear();
        }

        private void copy(long index, CarriedBatch batch, long baseOffset) throws IOException {
            if (hasKey.test(batch.batch())) {
                logs.get(batch.log()).insert(batch.batch(), baseOffset, gaps.get(batch.log()));
                if (index > shard.appliedIndex()) {
                    stranded.accept(batch, baseOffset);
                }
            }
        }
    }

    /** Applies rows 4 to 6 to one log. */
    private void decide(PartitionId id, List<Offer> offers) throws IOException {
        LogRepair log = logs.get(id);
        NavigableMap<Long, Long> known = endsOf(id);
        long endBefore = known.floorEntry(offers.get(0).index).getValue();
        Map<Content, NavigableSet<Long>> storedAt = new HashMap<>();
        Map<Sequence, Boolean> isStored = new HashMap<>();
        for (Offer offer : offers) {
            storedAt.put(offer.content, new TreeSet<>());
            isStored.put(offer.content.sequence, false);
        }
        log.forEachLocalBatch(batch -> {
            Content content = Content.of(batch);
            Optional.ofNullable(storedAt.get(content)).ifPresent(found -> found.add(batch.baseOffset()));
            isStored.replace(content.sequence, batch.producerId() != 0);
        });

        List<Offer> newest = new ArrayList<>();
        for (Offer offer : offers) {
            Long offset = storedAt.get(offer.content)
                    .ceiling(known.floorEntry(offer.index).getValue());
            if (offset != null) {
                offsets.put(offer.number, offset);
                known.put(offer.index, offset + offer.content.count);
                newest.clear();
            } else if (known.tailMap(offer.index, false).isEmpty()) {
                newest.add(offer);
            }
        }

        long first = known.lastEntry().getValue();
        boolean hasGap = log.missing().stream().anyMatch(new Range(endBefore, first)::overlaps);
        long next = first;
        long unplaced = 0;
        boolean isCertain =
                new Range(first, log.known().end()).without(log.missing()).isEmpty();
        for (Offer offer : newest) {
            // A retry whose original compaction has removed would bring back old values. Of two equal batches, the
            // segment may have the second, while the first belongs into a gap.
            boolean mayRepeat = isStored.get(offer.content.sequence)
                    || (offer.isRefusable && log.versions().cleanedEnd() > 0)
                    || (hasGap && !storedAt.get(offer.content).isEmpty());
            isCertain &=
                    offer.isUsable && !mayRepeat && isReadable(Math.min(known.lastKey() + 1, offer.index), offer.index);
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
                .allMatch(range -> range.count() <= 0 || covered.contains(range.start(), range.end()));
    }
}
