package io.mq.core.recover;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.command.CarriedBatch;
import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AllowCompactionCommand;
import io.mq.core.command.log.PlacedAppendCommand;
import io.mq.core.command.log.TrimCommand;
import io.mq.core.command.queue.UnscheduleCommand;
import io.mq.core.message.Names;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.ShardState;
import io.mq.core.state.compaction.CompactionState;
import io.mq.core.state.compaction.Compactions;
import io.mq.core.state.deduplication.DeduplicationIds;
import io.mq.core.state.deduplication.RememberedId;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.Generations;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.Logs;
import io.mq.core.state.producer.KafkaSequences;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.queue.Backlogs;
import io.mq.core.state.queue.DelayIndex;
import io.mq.core.state.queue.DelayIndexes;
import io.mq.core.state.queue.PageKey;
import io.mq.core.state.queue.PriorityIndex;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Repairs a shard's logs, and then makes the rest of its state consistent with them. {@link CatalogRepair} must have
 * run first.
 */
final class ShardRepair {

    private final OverlayDisk disk;
    private final ShardDraft shard;
    private final SegmentCopies copies;
    private final RecoveryReport report;
    private final TransactionRepair transactions;
    private final Map<PartitionId, LogRepair> logs = new TreeMap<>();
    private final Map<PartitionId, LogRepair.Result> results = new TreeMap<>();
    private final List<Scheduled> scheduled = new ArrayList<>();
    private final List<RememberedId> strandedIds = new ArrayList<>();

    private record Scheduled(PartitionId log, Range offsets, long dueAt) {}

    ShardRepair(OverlayDisk disk, ShardDraft shard, SegmentCopies copies, RecoveryReport report) {
        this.disk = disk;
        this.shard = shard;
        this.copies = copies;
        this.report = report;
        this.transactions = new TransactionRepair(shard, report);
    }

    /**
     * @param objects the tiered segments that the object store has
     * @return the side log files to copy aside, because retention may delete messages that the state no longer tracks
     */
    List<Path> run(Map<PartitionId, List<TieredSegment>> objects) throws IOException {
        scan(objects);
        for (Map.Entry<PartitionId, LogRepair> log : logs.entrySet()) {
            copies.fillFromStore(
                    log.getValue(),
                    objects.getOrDefault(log.getKey(), List.of()),
                    shard.knowsLogStarts(),
                    this::hasKey);
        }
        takeBatchesFromJournal();
        Set<PartitionId> queued = shard.image().rows(Backlogs.PAGES).keySet().stream()
                .map(PageKey::partition)
                .collect(Collectors.toSet());
        for (Map.Entry<PartitionId, LogRepair> log : logs.entrySet()) {
            // Offsets to which queue state may refer must not be reused.
            boolean isReferredTo = queued.contains(log.getKey())
                    || log.getKey().isSide()
                    || topic(log.getKey()).name().endsWith(Names.DEAD_LETTER_SUFFIX);
            results.put(log.getKey(), log.getValue().finish(!isReferredTo));
        }
        fitTables();
        transactions.dropLostParts(this::hasKey);
        shard.change(state -> {
            state.completeRecovery();
            strandedIds.forEach(state.deduplicationIds()::add);
            scheduled.forEach(batch -> state.delayIndexes()
                    .add(batch.log, batch.offsets.start(), (int) batch.offsets.count(), batch.dueAt));
            shard.forEachStranded(new StrandedCommands(state, results).rules(message -> unschedule(state, message)));
            transactions.finish(state);
            results.forEach((log, result) -> forgetLostMessages(state, log, result));
            state.delayIndexes().history().forgetAll();
            report.scheduledKept(
                    state.delayIndexes().all().mapToLong(DelayIndex::waiting).sum());
        });
        Map<PartitionId, List<Range>> rescheduled = scheduled.stream()
                .collect(Collectors.groupingBy(
                        Scheduled::log, Collectors.mapping(Scheduled::offsets, Collectors.toList())));
        results.forEach((log, result) ->
                report.log(topic(log), log, result, shard.isComplete(), rescheduled.getOrDefault(log, List.of())));
        List<Path> unprotected = new ArrayList<>();
        for (PartitionId log : results.keySet()) {
            if (log.isSide() && (!shard.isComplete() || !isIntact(log) || !isIntact(log.main()))) {
                disk.list(shard.directory().partition(topic(log), log)).stream()
                        .filter(LogRepair::isSegment)
                        .forEach(unprotected::add);
            }
        }
        return unprotected;
    }

    void forEachUpload(BiConsumer<String, Path> visitor) {
        results.values().forEach(result -> result.uploads().forEach(visitor));
    }

    private boolean isIntact(PartitionId log) {
        LogRepair.Result result = results.get(log);
        return result == null
                || (result.lost().isEmpty()
                        && result.state().end() == result.recorded().end());
    }

    private Topic topic(PartitionId log) {
        return shard.image().rows(Catalog.TOPICS).get(log.topicId());
    }

    private boolean hasKey(RecordBatch batch) {
        return !batch.isEncrypted() || shard.image().rows(TopicKeys.KEYS).containsKey(EncryptedBatch.keyId(batch));
    }

    private void scan(Map<PartitionId, List<TieredSegment>> objects) throws IOException {
        StateImage image = shard.image();
        Set<Integer> withKey = image.rows(TopicKeys.KEYS).values().stream()
                .map(TopicKey::topicId)
                .collect(Collectors.toSet());
        for (Topic topic : Catalog.topicsOf(image)) {
            for (PartitionId id : topic.logs()
                    .filter(log -> topic.shardOf(log.main().partition()) == shard.number())
                    .toList()) {
                Path directory = shard.directory().partition(topic, id);
                LogRepair log = new LogRepair(
                        disk,
                        id,
                        directory,
                        topic.segmentBytes(),
                        image.rows(Logs.LOGS).getOrDefault(id, LogState.NEW),
                        copies.storedVersions(directory));
                log.scan(this::hasKey);
                copies.fillFromOriginals(log, this::hasKey);
                List<TieredSegment> listed = objects.getOrDefault(id, List.of()).stream()
                        .filter(object -> !object.isEncrypted() || withKey.contains(topic.id()))
                        .toList();
                useTiered(log, listed);
                logs.put(id, log);
            }
        }
        shard.forEachStranded(new CommandCases()
                .on(
                        AdvanceLogStartCommand.class,
                        advance -> findLog(advance.partition()).ifPresent(log -> log.expireBefore(advance.logStart())))
                .on(
                        TrimCommand.class,
                        trim -> findLog(trim.partition()).ifPresent(log -> log.expireBefore(trim.before())))
                .on(
                        PlacedAppendCommand.class,
                        placed -> findLog(placed.partition())
                                .ifPresent(log -> log.reached(
                                        RecordBatch.wrap(placed.header()).nextOffset()))));
    }

    private Optional<LogRepair> findLog(PartitionId id) {
        return Optional.ofNullable(logs.get(id));
    }

    /** Verifies the objects whose size the state does not confirm, and those that would replace local batches. */
    private void useTiered(LogRepair log, List<TieredSegment> listed) throws IOException {
        List<TieredSegment> usable = new ArrayList<>();
        List<Range> damaged = new ArrayList<>();
        for (TieredSegment object : listed) {
            boolean isRecorded = object.equals(shard.image().rows(Logs.TIERED).get(object.place()));
            if (object.endOffset() <= log.known().start() || (shard.isComplete() && !isRecorded)) {
                continue;
            }
            if ((isRecorded && !log.hasPartOf(object)) || copies.isIntact(object)) {
                usable.add(object);
            } else {
                damaged.add(Range.of(object));
            }
        }
        log.useTiered(usable, damaged);
    }

    /** Reads the journal twice, so that only the missing batches are held in memory. */
    private void takeBatchesFromJournal() throws IOException {
        Set<PartitionId> suspect = logs.keySet().stream()
                .filter(log -> !shard.isComplete() || !logs.get(log).missing().isEmpty())
                .collect(Collectors.toSet());
        if (suspect.isEmpty()) {
            return;
        }
        Map<PartitionId, BatchMatcher> matchers = new HashMap<>();
        Deque<BatchMatcher.Journaled> matches = new ArrayDeque<>();
        Function<PartitionId, BatchMatcher> matcherOf =
                log -> matchers.computeIfAbsent(log, first -> new BatchMatcher());
        forEachJournaled(
                suspect,
                new CommandCases()
                        .on(PlacedAppendCommand.class, placed -> {
                            if (suspect.contains(placed.partition())) {
                                matcherOf.apply(placed.partition()).addPlaced(RecordBatch.wrap(placed.header()));
                            }
                        })
                        .on(
                                AllowCompactionCommand.class,
                                allow -> Optional.ofNullable(matchers.get(allow.partition()))
                                        .ifPresent(BatchMatcher::addCompaction)),
                () -> matchers.values().forEach(BatchMatcher::addGap),
                (index, command, found, isApplied) -> matches.add(matcherOf
                        .apply(found.log())
                        .add(
                                found.batch(),
                                isApplied,
                                command.type() == CommandType.TRANSACT,
                                shard.producerOutcomes().findOffset(index, command),
                                shard.producerOutcomes()
                                        .opensBefore(index, found.batch().producerId()))));
        for (Map.Entry<PartitionId, BatchMatcher> matcher : matchers.entrySet()) {
            matcher.getValue().match(logs.get(matcher.getKey()), copies);
        }
        forEachJournaled(suspect, command -> {}, () -> {}, (index, command, found, isApplied) -> {
            BatchMatcher.Journaled match = matches.remove();
            if (match.isMissing()) {
                logs.get(found.log()).insert(found.batch(), match.offset());
            }
            if (found.id().isPresent() && !isApplied && match.offset() >= 0) {
                strandedIds.add(RememberedId.of(
                        found.id().get(),
                        new Place(found.log(), match.offset()),
                        found.batch().appendTimeMillis()));
            }
            if (found.dueAt().isPresent() && !isApplied && match.offset() >= 0) {
                Range offsets =
                        new Range(match.offset(), match.offset() + found.batch().count());
                scheduled.add(new Scheduled(found.log(), offsets, found.dueAt().getAsLong()));
            }
        });
    }

    private interface BatchVisitor {
        void visit(long index, Command<?> command, CarriedBatch batch, boolean isApplied) throws IOException;
    }

    private void forEachJournaled(
            Set<PartitionId> wanted, Consumer<Command<?>> commandVisitor, Runnable onGap, BatchVisitor visitor)
            throws IOException {
        JournaledBatches batches = new JournaledBatches(shard.image());
        AtomicLong lastIndex = new AtomicLong();
        shard.read((index, commands) -> {
            if (lastIndex.getAndSet(index) + 1 < index) {
                onGap.run();
            }
            boolean isApplied = index <= shard.appliedIndex();
            for (Command<?> command : commands) {
                commandVisitor.accept(command);
                for (CarriedBatch found : batches.of(command, isApplied)) {
                    if (wanted.contains(found.log())
                            && hasKey(found.batch())
                            && !shard.producerOutcomes().isRefused(index, command)) {
                        visitor.visit(index, command, found, isApplied);
                    }
                }
            }
        });
        if (lastIndex.get() < shard.lastIndex()) {
            onGap.run();
        }
    }

    private void fitTables() {
        results.entrySet()
                .removeIf(log -> log.getKey().isSide() && log.getValue().state().end() == 0);
        shard.edit(Logs.LOGS, rows -> {
            rows.clear();
            results.forEach((log, result) -> rows.put(log, result.state()));
        });
        shard.edit(Logs.TIERED, rows -> {
            rows.clear();
            results.values().forEach(result -> result.tiered().forEach(object -> rows.put(object.place(), object)));
        });
        // The row may be lost, but it is what keeps queue groups and tiering away from a compacted log.
        shard.edit(
                Compactions.TABLE,
                rows -> results.forEach((log, result) -> {
                    long cleanedEnd = logs.get(log).versions().cleanedEnd();
                    if (cleanedEnd > 0) {
                        rows.putIfAbsent(
                                log,
                                new CompactionState(
                                        Math.min(cleanedEnd, result.state().end()), 0, 0, 0));
                    }
                }));
        shard.recordGaps(gaps());
        shard.edit(
                Backlogs.PAGES, rows -> rows.keySet().removeIf(page -> !keepsBacklog(page.group(), page.partition())));
        shard.edit(GroupOffsets.OFFSETS, rows -> {
            rows.keySet().removeIf(key -> !results.containsKey(key.partition()));
            rows.replaceAll((key, old) -> new GroupOffset(
                    key.group(),
                    key.partition(),
                    clamp(key.partition(), old.offset()),
                    old.metadata(),
                    old.committedAt()));
        });
        shard.edit(
                Generations.LATEST,
                rows -> rows.keySet()
                        .retainAll(shard.image().rows(GroupOffsets.OFFSETS).keySet()));
        shard.edit(
                ProducerStates.SEQUENCES,
                rows -> rows.keySet()
                        .removeIf(key -> !results.containsKey(key.partition())
                                || hasShrunk(key.partition())
                                || !shard.image().rows(ProducerStates.PRODUCERS).containsKey(key.producerId())));
        shard.edit(ProducerStates.SEQUENCES, rows -> KafkaSequences.forgetLost(rows, this::isLost));
        shard.edit(PriorityIndex.TABLE, rows -> rows.keySet().retainAll(results.keySet()));
        shard.edit(DeduplicationIds.PAGES, rows -> DeduplicationIds.forgetLost(rows, this::isLost));
        shard.edit(DelayIndexes.PAGES, rows -> rows.keySet().removeIf(page -> !results.containsKey(page.partition())));
        shard.edit(
                TopicKeys.KEYS,
                rows -> rows.values()
                        .removeIf(key -> !shard.image().rows(Catalog.TOPICS).containsKey(key.topicId())));
    }

    private boolean isLost(Place message) {
        LogRepair.Result log = results.get(message.log());
        return log == null
                || message.offset() >= log.state().end()
                || log.lost().stream()
                        .anyMatch(lost -> lost.start() <= message.offset() && message.offset() < lost.end());
    }

    private List<LogGap> gaps() {
        List<LogGap> gaps = new ArrayList<>();
        results.forEach((log, result) -> result.lost().stream()
                .filter(lost -> !log.isSide()
                        && lost.end() > result.state().start()
                        && lost.start() < result.state().end())
                .forEach(lost -> gaps.add(new LogGap(log, lost.start(), lost.end()))));
        return gaps;
    }

    private long clamp(PartitionId log, long offset) {
        return Math.min(offset, results.get(log).state().end());
    }

    private boolean hasShrunk(PartitionId log) {
        return results.get(log).lost().stream()
                .anyMatch(lost -> lost.end() > results.get(log).state().end()
                        && lost.start() < results.get(log).recorded().end());
    }

    /** A backlog outlives the loss of some of its messages, because it drops a message whose record is gone. */
    private boolean keepsBacklog(String group, PartitionId log) {
        return results.containsKey(log)
                && shard.image().rows(GroupOffsets.OFFSETS).containsKey(new GroupOffset.Key(group, log));
    }

    private void forgetLostMessages(ShardState state, PartitionId log, LogRepair.Result result) {
        for (DelayIndex index : state.delayIndexes().of(log.main())) {
            if (index.log().equals(log)) {
                result.lost()
                        .forEach(lost -> LongStream.range(Math.max(lost.start(), index.firstWaiting()), lost.end())
                                .forEach(offset -> unschedule(state, new Place(log, offset))));
            }
        }
        if (result.state().start() > result.recorded().start()) {
            ShardDraft.apply(
                    state, new AdvanceLogStartCommand(log, result.state().start()));
        }
    }

    private static void unschedule(ShardState state, Place message) {
        ShardDraft.apply(
                state, new UnscheduleCommand(message.log().main(), List.of(message), Optional.empty(), List.of()));
    }
}
