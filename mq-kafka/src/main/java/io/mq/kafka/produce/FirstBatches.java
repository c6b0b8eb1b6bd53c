package io.mq.kafka.produce;

import io.mq.core.memory.MemoryAccount;
import io.mq.kafka.produce.ProducerConnection.Position;
import java.time.Duration;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;

/**
 * Decides with which batch a producer may start in a partition that does not know it.
 *
 * <p>Sequence number 0 is always safe. A higher one is legitimate if the producer's state has expired or the topic was
 * recreated, but the batch may also have overtaken another. For example, Java's producer sends batch 0 to a leader that
 * hangs, learns of the new leader, and sends it batch 1. If that were stored, batch 0 could never be.
 *
 * <p>Clients retry their oldest unacknowledged batch first. Such a batch is therefore refused once with a retriable
 * error, and accepted when it comes again with no earlier batch in between. Forgetting a refusal only causes another.
 *
 * <p>Confined to the connection's worker.
 */
final class FirstBatches implements AutoCloseable {

    /** A producer with more partitions resumes this many with each retry. */
    static final int REFUSALS_MAX = 512;

    /** How long a refusal is kept although there is no room for others. Clients retry within a second by default. */
    static final Duration RETRY_TIME = Duration.ofSeconds(10);

    private record Key(long producerId, TopicPartition partition) {}

    private record Refusal(Position batch, long timeMillis) {}

    /** The earliest refused batch of each producer and partition. */
    private final FailedBatches<Key, Refusal> refusals;

    FirstBatches(MemoryAccount memory) {
        refusals = new FailedBatches<>(memory, REFUSALS_MAX);
    }

    /** Checks the batch of a producer that the partition does not know. */
    void requireMayStart(TopicPartition partition, Position batch, long nowMillis) {
        if (batch.sequence() == 0) {
            return;
        }
        Key key = new Key(batch.producerId(), partition);
        Refusal refused = refusals.find(key).orElse(null);
        if (refused != null && refused.batch.equals(batch)) {
            return;
        }
        if (refused != null && refused.batch.precedes(batch)) {
            throw new OutOfOrderSequenceException("expected the sequence number %d, whose batch failed, found %d"
                    .formatted(refused.batch.sequence(), batch.sequence()));
        }
        // Recent refusals stay, because a producer with many partitions would otherwise evict each before its retry.
        refusals.add(
                key, new Refusal(batch, nowMillis), oldest -> nowMillis - oldest.timeMillis >= RETRY_TIME.toMillis());
        throw new NotEnoughReplicasException(
                "the partition does not know this producer, which starts at the sequence number %d; send the batch again, after any earlier ones"
                        .formatted(batch.sequence()));
    }

    /** Keeps a refused batch waiting if an earlier one has failed, because librdkafka retries several at once. */
    void failed(TopicPartition partition, Position batch) {
        Key key = new Key(batch.producerId(), partition);
        refusals.find(key)
                .filter(refused -> batch.precedes(refused.batch))
                .ifPresent(refused -> refusals.replace(key, new Refusal(batch, refused.timeMillis)));
    }

    void succeeded(TopicPartition partition, Position batch) {
        refusals.remove(new Key(batch.producerId(), partition));
    }

    @Override
    public void close() {
        refusals.close();
    }
}
