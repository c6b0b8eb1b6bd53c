package io.mq.core.broker.publish;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.DeduplicationId;
import io.mq.core.message.Due;
import io.mq.core.message.Topic;
import io.mq.core.state.topic.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * Many messages for one topic, collected into one batch per partition. Nothing is stored before {@link #submit}, and
 * then each partition stores all of its messages or none.
 *
 * <p>Used once, by one thread at a time.
 */
public final class BulkPublish {

    /** Limits how long one request occupies a thread, and the size of the error after a partial failure. */
    public static final int MESSAGES_MAX = 100_000;

    /**
     * Limits a batch of several messages. Consumers receive a batch whole, so it must fit, with the rest of the
     * response, in the 4 MiB that gRPC clients accept by default.
     */
    private static final int BATCH_BYTES_MAX = 3 << 20;

    /** The messages that one partition has stored. */
    public record Stored(Published first, int count) {}

    private final Publisher publisher;
    private final Appender appender;
    private final PartitionChooser partitioner;
    private final Topic topic;
    private final int batchBytesMax;
    private final Optional<DeduplicationId> id;

    /** The messages without a key share a partition, so that they stay in order and are stored atomically. */
    private final int keylessPartition;

    private final NavigableMap<Integer, BatchBuilder> batches = new TreeMap<>();
    private final IntStream.Builder partitionOfEach = IntStream.builder();
    private int count;

    BulkPublish(
            Publisher publisher,
            Appender appender,
            PartitionChooser partitioner,
            Topic topic,
            int batchBytesMax,
            Optional<DeduplicationId> id) {
        this.publisher = publisher;
        this.appender = appender;
        this.partitioner = partitioner;
        this.topic = topic;
        this.id = id;
        this.batchBytesMax = Math.min(batchBytesMax, BATCH_BYTES_MAX);
        this.keylessPartition = partitioner.choose(topic, Optional.empty(), id);
    }

    /** @throws BrokerException if the partition does not exist, or the message exceeds a limit */
    public void add(OptionalInt wanted, Record record) {
        if (count == MESSAGES_MAX) {
            throw tooLarge("a request may have at most %d messages".formatted(MESSAGES_MAX), MESSAGES_MAX);
        }
        publisher.requireWithinLimits(topic, record);
        int partition = partition(wanted, record);
        // Start small, because each of thousands of partitions may get one tiny message.
        BatchBuilder batch = batches.computeIfAbsent(partition, absent -> new BatchBuilder(Compression.NONE, 0));
        if (batch.count() > 0 && batch.sizeInBytes() + BatchBuilder.sizeOf(record) > batchBytesMax) {
            throw tooLarge(
                    "a request may have at most %d bytes for one partition".formatted(batchBytesMax), batchBytesMax);
        }
        batch.add(record);
        partitionOfEach.add(partition);
        count++;
    }

    private int partition(OptionalInt wanted, Record record) {
        if (wanted.isPresent()) {
            return Catalog.require(topic, wanted.getAsInt()).partition();
        }
        return record.key().isEmpty() ? keylessPartition : partitioner.choose(topic, record.key(), id);
    }

    private static BrokerException tooLarge(String limit, int max) {
        return BrokerException.of(
                Reason.MESSAGE_TOO_LARGE,
                limit + "; split the messages into several requests",
                Map.of("max", Integer.toString(max)));
    }

    public int count() {
        return count;
    }

    public long sizeInBytes() {
        return batches.values().stream().mapToLong(BatchBuilder::sizeInBytes).sum();
    }

    /**
     * Submits the batches. The future completes on the executor once every partition has an outcome, and fails as
     * {@link BulkFailure} describes if any of them has failed.
     */
    public CompletableFuture<List<Stored>> submit(Optional<Durability> durability, Due due, Executor executor) {
        appender.requireAvailable(durability, id);
        boolean isOneBatch = batches.size() == 1;
        Map<Integer, BrokerException> failures = new ConcurrentHashMap<>();
        List<CompletableFuture<Stored>> appends = new ArrayList<>();
        // Building copies the messages, so drop each builder before building the next batch.
        while (!batches.isEmpty()) {
            int partition = batches.firstKey();
            // Each part has its own id, so that a repeat stores the parts that have failed.
            Optional<DeduplicationId> partId =
                    isOneBatch ? id : id.map(whole -> whole.ofPart(partition, topic.partitions()));
            appends.add(append(partition, batches.remove(partition).build(), due, partId)
                    .exceptionally(failure -> {
                        failures.put(partition, Failures.toBrokerException(failure, "the messages cannot be stored"));
                        return null;
                    }));
        }
        return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(
                        done -> {
                            if (!failures.isEmpty()) {
                                throw BulkFailure.of(partitionOfEach.build().toArray(), failures);
                            }
                            return appends.stream().map(CompletableFuture::join).toList();
                        },
                        executor);
    }

    private CompletableFuture<Stored> append(
            int partition, RecordBatch batch, Due due, Optional<DeduplicationId> partId) {
        int messages = batch.count();
        try {
            return appender.append(topic, topic.partition(partition), batch, due, partId)
                    .thenApply(first -> new Stored(first, messages));
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
