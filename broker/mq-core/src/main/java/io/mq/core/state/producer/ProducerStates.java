package io.mq.core.state.producer;

import static io.mq.core.state.table.ColumnType.INT;
import static io.mq.core.state.table.ColumnType.LONG;

import io.mq.batch.RecordBatch;
import io.mq.batch.TemporaryProducers;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.ExpireProducersCommand;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.command.producer.OpenProducerCommand.Opened;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableChanges;
import io.mq.core.state.topic.Catalog;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The epochs and sequence numbers of a shard's idempotent producers. Modified only by the state machine thread; any
 * thread may read.
 */
public final class ProducerStates implements StatePart {

    public static final StateTable<Long, ProducerState> PRODUCERS = StateTable.<Long, ProducerState>named("producer")
            .key("producer_id", LONG, id -> id)
            .value("epoch", INT, ProducerState::epoch)
            .value("last_used_ms", LONG, ProducerState::lastUsedMillis)
            .readKeyedBy(ProducerState::id, row -> new ProducerState(row.nextLong(), row.nextInt(), row.nextLong()));

    public static final StateTable<ProducerSequences.Key, ProducerSequences> SEQUENCES =
            StateTable.<ProducerSequences.Key, ProducerSequences>named("producer_sequence")
                    .key("producer_id", LONG, ProducerSequences.Key::producerId)
                    .partitionKey(ProducerSequences.Key::partition)
                    .value("next_sequence", INT, ProducerSequences::nextSequence)
                    .value(
                            "recent",
                            ColumnType.elementsOf(ProducerSequences.BATCH_BYTES),
                            ProducerSequences::encodeRecent)
                    .readAs(
                            row -> new ProducerSequences.Key(row.nextLong(), row.nextPartition()),
                            row -> ProducerSequences.decode(row.nextInt(), row.nextBytes()));

    private final Catalog catalog;
    private final FeatureLevel level;

    private final Map<Long, ProducerState> producers = new ConcurrentHashMap<>();
    private final ProducersByUse byUse = new ProducersByUse();
    private final SequenceMap sequences = new SequenceMap();
    private final TableChanges<Long, ProducerState> changes = new TableChanges<>();
    private final TableChanges<ProducerSequences.Key, ProducerSequences> sequenceChanges = new TableChanges<>();

    /**
     * The topic for which a producer was opened, until it stores a batch in this shard. No command reads it, so it is
     * not saved: after a restart, such a producer belongs to no topic, and expires in the normal way.
     */
    private final Map<Long, Integer> openedTopics = new ConcurrentHashMap<>();

    /** The inverse of {@link #openedTopics}. Invariant: no set is empty. */
    private final Map<Integer, Set<Long>> openedByTopic = new ConcurrentHashMap<>();

    public ProducerStates(Catalog catalog, FeatureLevel level) {
        this.catalog = catalog;
        this.level = level;
    }

    public Optional<ProducerState> find(long producerId) {
        return Optional.ofNullable(producers.get(producerId));
    }

    /** Returns the number of known producers. */
    public int size() {
        return producers.size();
    }

    /** Returns whether the partition has sequence state for the producer. */
    public boolean hasSequences(long producerId, PartitionId partition) {
        return sequences.contains(new ProducerSequences.Key(producerId, partition));
    }

    /** Returns whether any partition has sequence state for the producer. */
    public boolean hasSequences(long producerId) {
        return sequences.hasProducer(producerId);
    }

    /** Returns the producers of a topic. The stream may contain duplicates. */
    public Stream<Long> producersOf(int topicId) {
        return Stream.concat(sequences.producersOf(topicId), openedByTopic.getOrDefault(topicId, Set.of()).stream());
    }

    /** Returns the number of producers that were opened, but have stored nothing in this shard. */
    public int openedCountOf(int topicId) {
        return openedByTopic.getOrDefault(topicId, Set.of()).size();
    }

    /** Returns the number of (producer, partition) pairs that have sequence state. */
    public int sequencesSize() {
        return sequences.size();
    }

    public int sequenceCountOf(int topicId) {
        return sequences.sizeOf(topicId);
    }

    /** Returns the number of a topic's producers. Each counts for only one of its topics. */
    public long countOf(int topicId) {
        return sequences.producerCountOf(topicId) + openedCountOf(topicId);
    }

    /**
     * Returns the ids of the producers that have been idle since the given time. A producer that becomes active during
     * the call may or may not be included.
     */
    public List<Long> idleSince(Instant time) {
        return byUse.until(time).filter(id -> isIdle(producers.get(id), time)).toList();
    }

    private static boolean isIdle(ProducerState producer, Instant since) {
        return producer != null && producer.lastUsedMillis() < since.toEpochMilli();
    }

    /** Returns a read-only view of all producers, by id. */
    public Map<Long, ProducerState> byId() {
        return Collections.unmodifiableMap(producers);
    }

    /** Returns a read-only view of the sequence state for each producer and partition. */
    public Map<ProducerSequences.Key, ProducerSequences> sequences() {
        return sequences.asMap();
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(OpenProducerCommand.class, command -> {
                    catalog.require(command.topicId());
                    return opened(open(command.producerId(), command.after(), command.openedAt()), command.topicId());
                })
                .on(AdoptProducerCommand.class, command -> {
                    catalog.require(command.topicId());
                    return opened(adopt(command.producerId(), command.epoch(), command.openedAt()), command.topicId());
                })
                .on(
                        ExpireProducersCommand.class,
                        command -> expire(command.producerIds(), command.idleSince())
                                .size());
    }

    private Opened opened(ProducerState producer, int topicId) {
        long id = producer.id();
        forgetOpenedTopic(id);
        if (!hasSequences(id)) {
            openedTopics.put(id, topicId);
            openedByTopic
                    .computeIfAbsent(topicId, topic -> ConcurrentHashMap.newKeySet(1))
                    .add(id);
        }
        return new Opened(producer.epoch(), nextSequences(id, topicId));
    }

    private void forgetOpenedTopic(long producerId) {
        Integer topicId = openedTopics.remove(producerId);
        if (topicId != null) {
            openedByTopic.computeIfPresent(
                    topicId, (topic, ids) -> ids.remove(producerId) && ids.isEmpty() ? null : ids);
        }
    }

    /**
     * Starts a producer's next epoch.
     *
     * @param after the expected current epoch, or empty to skip the check
     * @throws BrokerException with {@link Reason#PRODUCER_FENCED} if the stored epoch differs from {@code after}
     */
    ProducerState open(long producerId, OptionalInt after, Instant time) {
        requireNotKafka(producerId);
        ProducerState present = producers.get(producerId);
        int epoch = present == null ? after.orElse(0) : present.epoch();
        if (epoch != after.orElse(epoch)) {
            throw fenced(producerId, epoch, after.getAsInt());
        }
        return change(new ProducerState(producerId, epoch + 1, time.toEpochMilli()));
    }

    /**
     * Records a producer epoch that the catalog shard has assigned.
     *
     * @throws BrokerException with {@link Reason#PRODUCER_FENCED} if a later epoch is already known
     */
    private ProducerState adopt(long producerId, int epoch, Instant time) {
        requireNotKafka(producerId);
        int present = find(producerId).map(ProducerState::epoch).orElse(0);
        if (present > epoch) {
            throw fenced(producerId, present, epoch);
        }
        return change(new ProducerState(producerId, epoch, time.toEpochMilli()));
    }

    private void requireNotKafka(long producerId) {
        if (isKafka(producerId)) {
            throw BrokerException.of(
                    Reason.PRODUCER_FENCED,
                    "producer id %s belongs to a Kafka client; choose another"
                            .formatted(Long.toUnsignedString(producerId)));
        }
    }

    private ProducerState change(ProducerState producer) {
        put(producer);
        changes.put(producer.id(), producer);
        return producer;
    }

    private void put(ProducerState producer) {
        byUse.changed(producers.put(producer.id(), producer), producer);
    }

    /**
     * Returns a producer's next expected sequence numbers in a topic, by partition. Call only on the state machine
     * thread.
     */
    public Map<Integer, Integer> nextSequences(long producerId, int topicId) {
        Map<Integer, Integer> next = new TreeMap<>();
        for (PartitionId partition : sequences.partitions(producerId, topicId)) {
            next.put(
                    partition.partition(),
                    sequences
                            .find(new ProducerSequences.Key(producerId, partition))
                            .nextSequence());
        }
        return next;
    }

    /**
     * Checks the epoch and sequence number of a producer's batch.
     *
     * @return empty if the batch is new, or the base offset of the original if it is a duplicate
     * @throws BrokerException with {@link Reason#PRODUCER_NOT_FOUND}, {@link Reason#PRODUCER_FENCED},
     *     {@link Reason#SEQUENCE_GAP} or {@link Reason#SEQUENCE_FORGOTTEN}
     */
    public OptionalLong findDuplicate(PartitionId partition, RecordBatch batch) {
        ProducerSequences known = sequences.find(new ProducerSequences.Key(batch.producerId(), partition));
        if (followsKafkaRules(batch)) {
            return KafkaSequences.findDuplicate(known, batch);
        }
        requireCurrent(batch);
        return known.findDuplicate(batch);
    }

    /** A Kafka producer that claims the id of one of mq's own producers is fenced like any other impostor. */
    private boolean followsKafkaRules(RecordBatch batch) {
        return KafkaSequences.isMarked(batch.producerEpoch())
                && level.level() >= FeatureLevels.RELEASE_0_5
                && (!producers.containsKey(batch.producerId()) || isKafka(batch.producerId()));
    }

    /** Returns whether a producer retries only for minutes, and its id ends with its process. */
    public boolean isTemporary(long producerId) {
        return isKafka(producerId)
                || find(producerId)
                        .filter(producer -> TemporaryProducers.isMarked(producer.epoch()))
                        .isPresent();
    }

    private boolean isKafka(long producerId) {
        return find(producerId)
                .filter(producer -> KafkaSequences.isMarked(producer.epoch()))
                .isPresent();
    }

    private void requireCurrent(RecordBatch batch) {
        ProducerState producer = producers.get(batch.producerId());
        if (producer == null) {
            throw BrokerException.of(
                    Reason.PRODUCER_NOT_FOUND,
                    "producer %s is unknown, or has expired after being idle; open a PublishStream with its producer_id"
                            .formatted(Long.toUnsignedString(batch.producerId())),
                    Map.of("producer_id", Long.toUnsignedString(batch.producerId())));
        }
        if (batch.producerEpoch() != producer.epoch()) {
            throw fenced(batch.producerId(), producer.epoch(), batch.producerEpoch());
        }
    }

    private static BrokerException fenced(long producerId, int epoch, int itsEpoch) {
        return BrokerException.of(
                Reason.PRODUCER_FENCED,
                "producer %s was fenced by a newer stream: its epoch is %d, not %d"
                        .formatted(Long.toUnsignedString(producerId), epoch, itsEpoch),
                Map.of("producer_id", Long.toUnsignedString(producerId), "epoch", Integer.toString(epoch)));
    }

    /** Updates the producer's sequence state after a batch has been appended. */
    @StateMachineOnly
    public void stored(PartitionId partition, RecordBatch batch) {
        ProducerSequences.Key key = new ProducerSequences.Key(batch.producerId(), partition);
        ProducerSequences known = sequences.find(key);
        ProducerSequences more = followsKafkaRules(batch) ? KafkaSequences.with(known, batch) : known.with(batch);
        sequences.put(key, more);
        if (known.recent().isEmpty()) {
            forgetOpenedTopic(batch.producerId());
        }
        sequenceChanges.put(key, more);
    }

    /** Updates the last-used time of the batch's producer. */
    @StateMachineOnly
    public void used(RecordBatch batch) {
        change(new ProducerState(batch.producerId(), batch.producerEpoch(), batch.appendTimeMillis()));
    }

    /** Removes each given producer that has been idle since {@code idleSince}, and returns the removed ids. */
    Set<Long> expire(List<Long> producerIds, Instant idleSince) {
        Set<Long> expired = new HashSet<>();
        for (long id : producerIds) {
            ProducerState producer = producers.get(id);
            if (isIdle(producer, idleSince)) {
                producers.remove(id);
                forgetOpenedTopic(id);
                byUse.remove(producer);
                changes.remove(id);
                sequences.removeProducer(id, sequenceChanges::remove);
                expired.add(id);
            }
        }
        return expired;
    }

    @Override
    public void removeTopic(Topic topic) {
        sequences.removeTopic(topic.id(), sequenceChanges::remove);
        openedByTopic.getOrDefault(topic.id(), Set.of()).forEach(this::forgetOpenedTopic);
    }

    @Override
    public void load(StateImage image) {
        image.rows(PRODUCERS).values().forEach(this::put);
        image.rows(SEQUENCES).forEach(sequences::put);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(PRODUCERS, changes.take()).add(SEQUENCES, sequenceChanges.take());
    }

    @Override
    public void clear() {
        producers.values().forEach(byUse::remove);
        producers.clear();
        openedTopics.clear();
        openedByTopic.clear();
        sequences.clear();
    }
}
