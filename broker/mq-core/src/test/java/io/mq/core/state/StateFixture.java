package io.mq.core.state;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.error.BrokerException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.compaction.CompactionState;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.producer.ProducerSequences;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.table.LogFiles.ChangedLog;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.TransactorState;
import io.mq.core.storage.LogState;
import io.mq.core.storage.LogStorage;
import io.mq.core.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A state machine on a simulated disk, without a journal. */
public final class StateFixture {

    static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final SimulatedDisk disk;
    private final DataDirectory directory;
    private final ShardState state;
    private long index;

    private StateFixture(SimulatedDisk disk, DataDirectory directory, ShardState state, long index) {
        this.disk = disk;
        this.directory = directory;
        this.state = state;
        this.index = index;
    }

    public static StateFixture create() throws IOException {
        return restore(new SimulatedDisk(), StateImage.EMPTY);
    }

    /** Creates the state of a shard other than the catalog shard. */
    static StateFixture ofShard(int shard) throws IOException {
        return restore(new SimulatedDisk(), StateImage.EMPTY, shard);
    }

    static StateFixture restore(SimulatedDisk disk, StateImage image) throws IOException {
        return restore(disk, image, 0);
    }

    static StateFixture restore(SimulatedDisk disk, StateImage image, int shard) throws IOException {
        DataDirectory directory = DataDirectory.open(disk, Path.of("/mq"), () -> "n", NOW);
        LogStorage storage = LogStorage.on(disk, 8, 0);
        return new StateFixture(
                disk,
                directory,
                ShardState.restore(image, directory.shard(shard), storage),
                image.applied().index());
    }

    SimulatedDisk disk() {
        return disk;
    }

    public ShardState state() {
        return state;
    }

    /** Returns the position of the last command. */
    LogPosition position() {
        return LogPosition.of(index);
    }

    /** Applies a command, but does not make appended batches visible to readers. */
    <R> R apply(Command<R> command) {
        return state.apply(++index, command);
    }

    <R> R applyAndReveal(Command<R> command) {
        R answer = apply(command);
        state.reveal();
        return answer;
    }

    /** Applies the command and returns its result or rejection as a string for comparison. */
    String applyAndDescribe(Command<?> command) {
        try {
            return String.valueOf(apply(command));
        } catch (BrokerException e) {
            return e.reason() + ": " + e.getMessage();
        }
    }

    /** Returns the command as a replay would read it from the journal. */
    static Command<?> journaled(Command<?> command) {
        ByteBuffer bytes = ByteBuffer.allocate(CommandCodec.sizeOf(command)).order(ByteOrder.LITTLE_ENDIAN);
        CommandCodec.encode(command, bytes);
        return CommandCodec.decode(bytes.flip());
    }

    void checkpoint(InMemoryCheckpointStore store) throws IOException {
        state.reveal();
        StateDelta delta = state.takeDelta(position()).orElseThrow();
        for (ChangedLog changed : delta.files().changed().values()) {
            changed.log().force();
        }
        store.save(delta);
    }

    void close() throws IOException {
        directory.close();
    }

    /** All state that survives a restart, in a form that can be compared. */
    record Content(
            List<Topic> topics,
            Map<String, List<GroupOffset>> offsets,
            Map<PartitionId, LogState> logs,
            Set<TieredSegment> tiered,
            Map<PartitionId, CompactionState> compactions,
            Map<Long, ProducerState> producers,
            Map<ProducerSequences.Key, ProducerSequences> sequences,
            List<List<?>> access,
            Set<GroupRecord> groups,
            Map<Object, Object> queues,
            Set<TransactionRow> transactions,
            List<Optional<TransactorState>> transactors,
            List<Long> totalsOfUsers,
            Set<TopicKey> keys,
            Optional<Long> masterKeyId,
            Map<String, ByteBuffer> segments) {

        /**
         * Returns the segment files of existing topics. Deleted topics are left out, because the time at which their
         * files are removed differs between runs.
         */
        Set<String> segmentsOfTopics() {
            return segments.keySet().stream()
                    .filter(file -> topics.stream()
                            .anyMatch(topic -> file.contains("/%s-%d/".formatted(topic.name(), topic.id()))))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    Content content() {
        Map<String, List<GroupOffset>> offsets = new TreeMap<>();
        state.offsets()
                .groups()
                .forEach(group -> offsets.put(group, state.offsets().of(group)));
        Map<PartitionId, LogState> logs = new HashMap<>();
        for (Topic topic : state.catalog().topics()) {
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionId partition = topic.partition(i);
                logs.put(partition, state.logs().find(partition).orElseThrow().state());
            }
        }
        Map<String, ByteBuffer> segments = new TreeMap<>();
        disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .forEach(file -> segments.put(file.toString(), ByteBuffer.wrap(disk.content(file))));
        return new Content(
                state.catalog().topics(),
                offsets,
                logs,
                state.logs().all().stream()
                        .flatMap(log -> log.tier().segments().stream())
                        .collect(Collectors.toSet()),
                Map.copyOf(state.compactions().all()),
                Map.copyOf(state.producers().byId()),
                Map.copyOf(state.producers().sequences()),
                List.of(
                        state.access().policy().users(),
                        state.access().policy().tokens(),
                        state.access().policy().rules()),
                state.groups().all().collect(Collectors.toSet()),
                queues(),
                Set.copyOf(state.transactions().all()),
                LongStream.range(0, 3).mapToObj(state.transactors()::find).toList(),
                List.of(
                        state.transactors().countOf("ann"),
                        state.transactions().heapBytesOf("Zoë"),
                        state.connections().heldBytesOf("ann")),
                Set.copyOf(state.keys().all()),
                state.keys().masterKeyId(),
                segments);
    }

    private Map<Object, Object> queues() {
        Map<Object, Object> queues = new HashMap<>();
        state.groups()
                .configured()
                .forEach(group -> queues.put(group, state.groups().settings(group)));
        state.delayIndexes()
                .all()
                .filter(delayIndex -> delayIndex.waiting() > 0)
                .forEach(delayIndex -> queues.put(delayIndex.log(), delayIndex.due(Long.MAX_VALUE)));
        state.catalog().topics().stream()
                .flatMap(Topic::logs)
                .flatMap(log -> state.backlogs().using(log).stream())
                .forEach(backlog -> queues.put(
                        backlog.id(),
                        List.of(
                                backlog.next(),
                                backlog.redriveProgress(),
                                LongStream.range(0, backlog.next())
                                        .mapToObj(offset ->
                                                List.of(backlog.items().find(offset), backlog.finalStateOf(offset)))
                                        .toList())));
        return queues;
    }
}
