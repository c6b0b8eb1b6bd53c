package io.mq.core.broker.recover;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.recover.JournaledBatches.JournaledBatch;
import io.mq.core.command.AdvanceLogStartCommand;
import io.mq.core.command.Command;
import io.mq.core.command.CommitOffsetCommand;
import io.mq.core.command.ConfigureGroupCommand;
import io.mq.core.command.DeleteAccessEntryCommand;
import io.mq.core.command.DeleteFencedGroupCommand;
import io.mq.core.command.DeleteGroupCommand;
import io.mq.core.command.DeleteGroupRecordCommand;
import io.mq.core.command.PlacedAppendCommand;
import io.mq.core.command.PurgeQueueCommand;
import io.mq.core.command.PutAccessEntryCommand;
import io.mq.core.command.PutGroupRecordCommand;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.SeekCommand;
import io.mq.core.command.TrimCommand;
import io.mq.core.command.UnscheduleCommand;
import io.mq.core.command.UseMasterKeyCommand;
import io.mq.core.message.Names;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.TieredSegment;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicKey;
import io.mq.core.state.Backlogs;
import io.mq.core.state.Catalog;
import io.mq.core.state.DelayIndex;
import io.mq.core.state.DelayIndexes;
import io.mq.core.state.FeatureLevel;
import io.mq.core.state.Generations;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.GroupOffsets;
import io.mq.core.state.LogGap;
import io.mq.core.state.Logs;
import io.mq.core.state.ProducerStates;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateImage;
import io.mq.core.state.TopicKeys;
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
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Repairs a shard's logs, and then makes the rest of its state consistent with them. {@link CatalogRepair} must have
 * run first.
 */
final class ShardRepair {

    /** The commands that are safe to apply after a gap in the journal, because they do not depend on lost commands. */
    private static final Set<Class<?>> INDEPENDENT = Set.of(
            PutAccessEntryCommand.class,
            DeleteAccessEntryCommand.class,
            PutGroupRecordCommand.class,
            DeleteGroupRecordCommand.class,
            DeleteGroupCommand.class,
            DeleteFencedGroupCommand.class,
            SeekCommand.class,
            UseMasterKeyCommand.class,
            RaiseLevelCommand.class);

    private final OverlayDisk disk;
    private final ShardDraft shard;
    private final RecoveryReport report;
    private final TransactionRepair transactions;
    private final Map<PartitionId, LogRepair> logs = new TreeMap<>();
    private final Map<PartitionId, LogRepair.Result> results = new TreeMap<>();
    private final List<Scheduled> scheduled = new ArrayList<>();

    private record Scheduled(PartitionId log, Range offsets, long dueAt) {}

    ShardRepair(OverlayDisk disk, ShardDraft shard, RecoveryReport report) {
        this.disk = disk;
        this.shard = shard;
        this.report = report;
        this.transactions = new TransactionRepair(shard, report);
    }

    /**
     * @param objects the tiered segments that the object store has
     * @return the side log files to copy aside, because retention may delete messages that the state no longer tracks
     */
    List<Path> run(Map<PartitionId, List<TieredSegment>> objects) throws IOException {
        scan(objects);
        takeBatchesFromJournal();
        for (Map.Entry<PartitionId, LogRepair> log : logs.entrySet()) {
            // Queue state refers to offsets in side logs and dead-letter topics, so those offsets must not be reused.
            boolean isReferredTo =
                    log.getKey().isSide() || topic(log.getKey()).name().endsWith(Names.DEAD_LETTER_SUFFIX);
            results.put(log.getKey(), log.getValue().finish(!isReferredTo));
        }
        fitTables();
        transactions.dropLostParts(this::hasKey);
        shard.change(state -> {
            state.completeRecovery();
            scheduled.forEach(batch -> state.delayIndexes()
                    .add(batch.log, batch.offsets.start(), (int) batch.offsets.count(), batch.dueAt));
            shard.forEachStranded(command -> applyStranded(state, command));
            transactions.finish(state);
            results.forEach((log, result) -> forgetLostMessages(state, log, result));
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
                unprotected.addAll(disk.list(shard.directory().partition(topic(log), log)));
            }
        }
        return unprotected;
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
                LogRepair log = new LogRepair(
                        disk,
                        shard.directory().partition(topic, id),
                        topic.segmentBytes(),
                        image.rows(Logs.LOGS).getOrDefault(id, LogState.NEW));
                log.scan(this::hasKey);
                List<TieredSegment> listed = objects.getOrDefault(id, List.of()).stream()
                        .filter(object -> !object.isEncrypted() || withKey.contains(topic.id()))
                        .toList();
                log.useTiered(
                        listed.stream()
                                .filter(object -> !shard.isComplete()
                                        || object.equals(image.rows(Logs.TIERED).get(object.place())))
                                .toList(),
                        shard.hasWholeCheckpoint());
                logs.put(id, log);
            }
        }
        shard.forEachStranded(command -> {
            if (command instanceof AdvanceLogStartCommand advance && logs.containsKey(advance.partition())) {
                logs.get(advance.partition()).expireBefore(advance.logStart());
            } else if (command instanceof TrimCommand trim && logs.containsKey(trim.partition())) {
                logs.get(trim.partition()).expireBefore(trim.before());
            } else if (command instanceof PlacedAppendCommand placed && logs.containsKey(placed.partition())) {
                logs.get(placed.partition())
                        .reached(RecordBatch.wrap(placed.header()).nextOffset());
            }
        });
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
        forEachJournaled(
                suspect,
                (found, isApplied) -> matches.add(matchers.computeIfAbsent(found.log(), log -> new BatchMatcher())
                        .add(found.batch(), isApplied)));
        for (Map.Entry<PartitionId, BatchMatcher> matcher : matchers.entrySet()) {
            matcher.getValue().match(logs.get(matcher.getKey()));
        }
        forEachJournaled(suspect, (found, isApplied) -> {
            BatchMatcher.Journaled match = matches.remove();
            if (match.isMissing()) {
                logs.get(found.log()).insert(found.batch(), match.offset());
            }
            if (found.dueAt().isPresent() && !isApplied && match.offset() >= 0) {
                Range offsets =
                        new Range(match.offset(), match.offset() + found.batch().count());
                scheduled.add(new Scheduled(found.log(), offsets, found.dueAt().getAsLong()));
            }
        });
    }

    private interface BatchVisitor {
        void visit(JournaledBatch batch, boolean isApplied) throws IOException;
    }

    private void forEachJournaled(Set<PartitionId> wanted, BatchVisitor visitor) throws IOException {
        JournaledBatches batches = new JournaledBatches(shard.image());
        shard.read((index, commands) -> {
            boolean isApplied = index <= shard.appliedIndex();
            for (Command<?> command : commands) {
                for (JournaledBatch found : batches.of(command, isApplied)) {
                    if (wanted.contains(found.log()) && hasKey(found.batch())) {
                        visitor.visit(found, isApplied);
                    }
                }
            }
        });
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
        shard.edit(FeatureLevel.NUMBERS, rows -> LogGap.replaceAll(rows, gaps()));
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
        shard.edit(DelayIndexes.PAGES, rows -> rows.keySet().removeIf(page -> !results.containsKey(page.partition())));
        shard.edit(
                TopicKeys.KEYS,
                rows -> rows.values()
                        .removeIf(key -> !shard.image().rows(Catalog.TOPICS).containsKey(key.topicId())));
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

    /**
     * Returns whether a queue group's backlog is still valid. Without its backlog, the group starts again at its oldest
     * unsettled message.
     */
    private boolean keepsBacklog(String group, PartitionId log) {
        GroupOffset oldest = shard.image().rows(GroupOffsets.OFFSETS).get(new GroupOffset.Key(group, log));
        if (oldest == null || !results.containsKey(log)) {
            return false;
        }
        boolean isKept =
                !hasShrunk(log) && !hasLostStart(log, oldest.offset()) && !hasLostStart(log.side(SideLogKind.KEPT), 0);
        if (!isKept) {
            report.lost(
                    "The queue state of group '%s' in %s/%d. The group reads the partition again from its oldest unsettled message. Edits, and messages that it kept beyond retention, are not delivered."
                            .formatted(group, topic(log).name(), log.partition()));
        }
        return isKept;
    }

    private boolean hasLostStart(PartitionId log, long firstNeeded) {
        LogRepair.Result result = results.get(log);
        return result != null
                && result.state().start()
                        > Math.max(firstNeeded, result.recorded().start());
    }

    private void applyStranded(ShardState state, Command<?> command) {
        if (INDEPENDENT.contains(command.getClass())) {
            ShardDraft.apply(state, command);
        } else if (command instanceof CommitOffsetCommand commit && results.containsKey(commit.partition())) {
            long offset = beforeCopiedBatches(commit.partition(), commit.offset());
            ShardDraft.apply(
                    state,
                    new CommitOffsetCommand(
                            commit.group(),
                            commit.partition(),
                            offset,
                            commit.metadata(),
                            commit.committedAt(),
                            OptionalLong.empty()));
        } else if (command instanceof TrimCommand trim && results.containsKey(trim.partition())) {
            long before = beforeCopiedBatches(trim.partition(), trim.before());
            ShardDraft.apply(state, new TrimCommand(trim.partition(), before, trim.now()));
        } else if (command instanceof PurgeQueueCommand purge
                && results.containsKey(purge.queue().partition())) {
            long before = beforeCopiedBatches(purge.queue().partition(), purge.before());
            ShardDraft.apply(state, new PurgeQueueCommand(purge.queue(), before, purge.now()));
        } else if (command instanceof ConfigureGroupCommand configure) {
            ShardDraft.apply(
                    state,
                    new ConfigureGroupCommand(
                            configure.group(),
                            state.groups().settings(configure.group()),
                            configure.settings(),
                            configure.now()));
        } else if (command instanceof UnscheduleCommand due) {
            due.messages().forEach(message -> unschedule(state, message));
        } else {
            transactions.applyStranded(state, command);
        }
    }

    /** Batches copied from the journal may now have lower offsets. Caps an offset so that it does not skip them. */
    private long beforeCopiedBatches(PartitionId partition, long offset) {
        LogRepair.Result log = results.get(partition);
        return Math.min(offset, log.state().end() - log.fromJournal());
    }

    private void forgetLostMessages(ShardState state, PartitionId log, LogRepair.Result result) {
        for (DelayIndex index : state.delayIndexes().of(log.main())) {
            if (index.log().equals(log)) {
                result.lost()
                        .forEach(lost -> LongStream.range(Math.max(lost.start(), index.firstWaiting()), lost.end())
                                .forEach(offset -> unschedule(state, new Place(log, offset))));
            }
        }
        if (hasLostStart(log, 0)) {
            ShardDraft.apply(
                    state, new AdvanceLogStartCommand(log, result.state().start()));
        }
    }

    private static void unschedule(ShardState state, Place message) {
        ShardDraft.apply(
                state, new UnscheduleCommand(message.log().main(), List.of(message), Optional.empty(), List.of()));
    }
}
