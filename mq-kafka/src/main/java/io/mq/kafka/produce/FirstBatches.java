package io.mq.kafka.produce;

import io.mq.core.memory.MemoryAccount;
import io.mq.kafka.produce.ProducerConnection.Position;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;

/**
 * Decides with which batch a producer may start in a partition that does not know it. Any sequence number can be
 * legitimate, because the producer's state may have expired. But if batch 1 were stored first, batch 0 could never be.
 * So a batch is refused if an earlier one has failed on this connection.
 *
 * <p>Kafka's Java producer can also send batch 0 to a leader that hangs, learn of the new leader, and send it batch 1.
 * Since it retries its oldest batch first, its batches above 0 are refused once, and accepted when they come again.
 * Other clients are not tested like this, because a retry can harm them: KafkaJS reuses the sequence numbers of the
 * request's stored batches for other messages.
 *
 * <p>Confined to the connection's worker.
 */
final class FirstBatches implements AutoCloseable {

    /** A Java producer with more partitions resumes this many with each retry. */
    static final int FAILURES_MAX = 512;

    /** Clients retry within a second by default. Until then, later failures must not evict a batch. */
    static final Duration RETRY_TIME = Duration.ofSeconds(10);

    private record Key(long producerId, TopicPartition partition) {}

    /** The earliest failed batch of each producer and partition. */
    private final FailedBatches<Key> failures;

    private final boolean isJavaClient;

    FirstBatches(MemoryAccount memory, InstantSource clock, boolean isJavaClient) {
        this.failures = new FailedBatches<>(memory, clock, FAILURES_MAX, RETRY_TIME);
        this.isJavaClient = isJavaClient;
    }

    /** Checks the batch of a producer that the partition does not know. */
    void requireMayStart(TopicPartition partition, Position batch) {
        Optional<Position> failed = failures.find(new Key(batch.producerId(), partition));
        if (failed.isPresent() && failed.get().precedes(batch)) {
            throw new OutOfOrderSequenceException("expected the sequence number %d, whose batch failed, found %d"
                    .formatted(failed.get().sequence(), batch.sequence()));
        }
        if (isJavaClient && batch.sequence() != 0 && !failed.equals(Optional.of(batch))) {
            throw new NotEnoughReplicasException(
                    "the partition does not know this producer, which starts at the sequence number %d; send the batch again, after any earlier ones"
                            .formatted(batch.sequence()));
        }
    }

    /** Returns false if later batches could overtake this one, so that the connection must be closed. */
    boolean tryAddFailure(TopicPartition partition, Position batch) {
        Key key = new Key(batch.producerId(), partition);
        return failures.find(key).filter(earlier -> earlier.precedes(batch)).isPresent()
                || failures.tryPut(key, batch)
                || isJavaClient;
    }

    void succeeded(TopicPartition partition, Position batch) {
        failures.remove(new Key(batch.producerId(), partition));
    }

    @Override
    public void close() {
        failures.close();
    }
}
