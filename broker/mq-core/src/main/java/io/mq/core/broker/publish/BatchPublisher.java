package io.mq.core.broker.publish;

import io.mq.batch.Compression;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RegionBuffers;
import io.mq.core.broker.shard.Limits;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.producer.OpenProducerCommand.Opened;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.Due;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.KafkaTopicConfig;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.producer.KafkaSequences;
import io.mq.core.state.topic.Catalog;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes batches that were encoded by the producer, and initializes idempotent producers.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class BatchPublisher {

    /**
     * An encoded record may exceed the maximum message size by this many bytes. The allowance covers the field tags and
     * lengths of its key and payload. Those of its headers are exempt from the limit, as are dead-letter headers.
     */
    private static final int RECORD_OVERHEAD_BYTES = 1 << 10;

    /** Smaller batches hardly shrink, so compressing them would only cost CPU time. */
    private static final int COMPRESSED_BYTES_MIN = 128;

    private final Shards shards;
    private final ProducerLimiter limiter;
    private final ProducerOpener opener;
    private final Appender appender;
    private final Limits limits;
    private final PartitionChooser partitioner;
    private final RegionBuffers regionBuffers = new RegionBuffers();

    public BatchPublisher(Shards shards, Appender appender, Limits limits, InstantSource clock) {
        this.shards = shards;
        this.partitioner = new PartitionChooser(shards.availability());
        this.limiter = new ProducerLimiter(shards, limits.producersMax(), limits.producerPartitionsMax());
        this.opener = new ProducerOpener(shards, limiter, clock);
        this.appender = appender;
        this.limits = limits;
    }

    /** Returns the maximum size of a batch in bytes. The limit applies to compressed and uncompressed batches. */
    public int batchBytesMax() {
        return limits.batchBytesMax();
    }

    /**
     * The information that a producer needs before it publishes to a topic.
     *
     * @param topic the topic's current metadata
     * @param producer the epoch and next sequence numbers; only meaningful for an idempotent producer
     * @param messageBytesMax the limit that applies to the topic
     */
    public record Start(Topic topic, Opened producer, int messageBytesMax, List<Integer> unavailableShards) {}

    /**
     * Looks up the topic and, for an idempotent producer, starts a new epoch.
     *
     * @throws BrokerException if the request is rejected immediately; later errors fail the future
     */
    public CompletableFuture<Start> start(ProducerOpenRequest opening) {
        return shards.withTopic(opening.topic(), topic -> {
            CompletableFuture<Opened> opened = opening.producerId() == 0
                    ? CompletableFuture.completedFuture(new Opened(0, Map.of()))
                    : opener.open(topic, opening);
            return opened.thenApply(producer -> new Start(
                    topic,
                    producer,
                    limits.messageBytesMax(topic),
                    shards.availability().avoided()));
        });
    }

    /**
     * Publishes a batch atomically. The future completes when the batch has reached {@link Published#durability} and is
     * visible to readers. If the topic validates compressed batches, the batch is decompressed on the calling thread.
     *
     * @param wanted the target partition; empty for round-robin
     * @param batch a batch without offset or append time; the broker takes ownership of it
     * @throws BrokerException if the batch is rejected immediately; later errors fail the future
     */
    public CompletableFuture<Published> publish(
            String topicName, OptionalInt wanted, RecordBatch batch, Optional<Durability> durability) {
        return publish(topicName, wanted, batch, durability, Due.NOW);
    }

    /** Publishes a batch atomically, either now or at the time given by {@code due}. */
    public CompletableFuture<Published> publish(
            String topicName, OptionalInt wanted, RecordBatch batch, Optional<Durability> durability, Due due) {
        return publish(topicName, wanted, batch, durability, due, Optional.empty());
    }

    /** Publishes a batch unless its deduplication id is a repeat. */
    @SuppressWarnings("ReferenceEquality") // NOW is a sentinel.
    public CompletableFuture<Published> publish(
            String topicName,
            OptionalInt wanted,
            RecordBatch batch,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id) {
        if (batch.producerId() != 0 && id.isPresent()) {
            throw Bounds.invalid(
                    "batch", "must have no producer_id together with a deduplication_id; use only one of them");
        }
        if (batch.producerId() != 0 && KafkaSequences.isMarked(batch.producerEpoch())) {
            throw BrokerException.of(
                    Reason.PRODUCER_FENCED,
                    "producer_epoch %s was never assigned; use the epoch that the PublishStream returned"
                            .formatted(Integer.toUnsignedString(batch.producerEpoch())));
        }
        if (batch.producerId() != 0 && due != Due.NOW) {
            throw Bounds.invalid(
                    "batch",
                    "must have no producer_id if it is scheduled: sequence numbers are tied to a partition's offsets");
        }
        return shards.withPartition(
                topicName, wanted.orElse(0), topic -> publish(topic, wanted, batch, durability, due, id));
    }

    /**
     * Publishes a batch that the Kafka listener has converted, and checked against the topic's rules. If the batch
     * has a producer id, its sequence number is checked by {@linkplain KafkaSequences Kafka's rules}. If the topic has
     * a {@code compression.type}, an uncompressed batch is compressed on the calling thread.
     */
    public CompletableFuture<Published> publishFromKafka(Topic topic, int partition, RecordBatch batch) {
        Shard shard = shards.of(topic, Catalog.require(topic, partition).partition());
        if (batch.producerId() != 0) {
            limiter.requireRoomForProducer(batch.producerId(), topic, shard);
            batch.stampProducer(batch.producerId(), KafkaSequences.mark(batch.producerEpoch()), batch.baseSequence());
        }
        RecordBatch stored = compressed(topic, batch);
        appender.requireAvailable(Optional.empty());
        if (stored.isVerbatim()) {
            requireVerbatimAccepted(topic, stored);
        } else if (mayBeRefused(topic, stored)) {
            requireValid(topic.withoutSizeLimit(), stored);
        }
        return append(topic, topic.partition(partition), stored, Due.NOW, Optional.empty());
    }

    /**
     * Returns whether a converted batch needs a second pass. The listener has validated its records, but checks neither
     * their encoded size nor that a compacted topic gets no TTL.
     */
    private boolean mayBeRefused(Topic topic, RecordBatch converted) {
        return converted.uncompressedSize() > limits.messageBytesMax()
                || (topic.config().isCompacted() && !converted.declaresNoTtl());
    }

    private static void requireVerbatimAccepted(Topic topic, RecordBatch batch) {
        if (topic.config().isCompacted() && !batch.declaresNoTtl()) {
            CompactedRecords.requireValid(topic, batch);
        }
    }

    private static RecordBatch compressed(Topic topic, RecordBatch batch) {
        Compression codec = topic.config()
                .get(TopicSetting.KAFKA_CONFIG)
                .flatMap(KafkaTopicConfig::compression)
                .orElse(Compression.NONE);
        return batch.uncompressedSize() < COMPRESSED_BYTES_MIN ? batch : batch.compressedWith(codec);
    }

    private CompletableFuture<Published> publish(
            Topic topic,
            OptionalInt wanted,
            RecordBatch batch,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id) {
        appender.requireAvailable(durability, id);
        requireValid(topic, batch);
        return append(topic, partition(topic, wanted, batch, id), batch, due, id);
    }

    private CompletableFuture<Published> append(
            Topic topic, PartitionId partition, RecordBatch batch, Due due, Optional<DeduplicationId> id) {
        if (batch.producerId() != 0) {
            limiter.requireRoomForSequences(batch.producerId(), topic, partition);
        }
        return appender.append(topic, partition, batch, due, id);
    }

    /** @throws BrokerException {@link Reason#INVALID_BATCH} if the topic does not accept the batch */
    public void requireValid(Topic topic, RecordBatch batch) {
        if (batch.sizeInBytes() > limits.batchBytesMax()) {
            throw refused(
                    "batch: found %d bytes, at most %d are allowed; send smaller batches or raise mq.limits.message-bytes-max"
                            .formatted(batch.sizeInBytes(), limits.batchBytesMax()));
        }
        int recordBytesMax = limits.messageBytesMax(topic) + RECORD_OVERHEAD_BYTES;
        try {
            batch.requireValid(recordBytesMax, limits.batchBytesMax());
        } catch (InvalidBatchException e) {
            throw refused("batch." + e.getMessage());
        }
        if (decompresses(topic)) {
            requireValidDecompressed(topic, batch, recordBytesMax);
        }
        if (topic.config().isCompacted()) {
            CompactedRecords.requireValid(topic, batch);
        }
    }

    /** Returns whether {@link #requireValid} decompresses the topic's batches. */
    public static boolean decompresses(Topic topic) {
        return topic.config().validateCompressed().orElse(false)
                || topic.config().isCompacted();
    }

    /** Refuses round-robin on a compacted topic, where a tombstone could miss the partition that has its key. */
    public static void requireMayChoosePartition(Topic topic) {
        if (topic.config().isCompacted() && topic.partitions() > 1) {
            throw Bounds.invalid(
                    "partition",
                    "must be set for a batch, because topic '%s' is compacted and each key must stay in one partition"
                            .formatted(topic.name()));
        }
    }

    private void requireValidDecompressed(Topic topic, RecordBatch batch, int recordBytesMax) {
        try {
            batch.requireValidDecompressed(recordBytesMax, regionBuffers);
        } catch (InvalidBatchException e) {
            throw refused(
                    "batch.%s; topic '%s' validates compressed batches: send an encoded mq.Records, compressed as one LZ4 block or ZSTD frame, with its count and uncompressed_size"
                            .formatted(e.getMessage(), topic.name()));
        }
    }

    private static BrokerException refused(String text) {
        return BrokerException.of(Reason.INVALID_BATCH, text, Map.of("field", "batch"));
    }

    private PartitionId partition(Topic topic, OptionalInt wanted, RecordBatch batch, Optional<DeduplicationId> id) {
        if (wanted.isPresent()) {
            return Catalog.require(topic, wanted.getAsInt());
        }
        if (batch.producerId() != 0) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "partition must be set: a producer's sequence belongs to one partition",
                    Map.of("field", "partition"));
        }
        requireMayChoosePartition(topic);
        return topic.partition(partitioner.choose(topic, Optional.empty(), id));
    }
}
