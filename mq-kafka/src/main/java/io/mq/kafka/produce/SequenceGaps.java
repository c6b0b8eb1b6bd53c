package io.mq.kafka.produce;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.Names;
import io.mq.kafka.produce.ProducerConnection.Position;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reports a sequence gap as retriable if a retriable failure of an earlier batch on the same connection has caused it.
 * librdkafka before 2.3 assumes that a batch with an unknown outcome was stored, so {@code OUT_OF_ORDER_SEQUENCE_NUMBER}
 * for the next batch is fatal to the producer.
 *
 * <p>A batch that is sent again without its predecessor does get that code, because a client that has given up on the
 * predecessor relies on it to start a new epoch.
 *
 * <p>Confined to the connection's worker.
 */
final class SequenceGaps implements AutoCloseable {

    /** Ample for librdkafka, which has at most five requests in flight, each for one partition. */
    static final int PARTITIONS_MAX = 128;

    /** Each partition's latest batch, if the client was told to retry it. */
    private final FailedBatches<TopicPartition> retriable;

    private CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);

    /** The outcome of an idempotent producer's batch. */
    record Outcome(TopicPartition partition, Position batch, PartitionProduceResponse result) {}

    SequenceGaps(MemoryAccount memory, InstantSource clock) {
        retriable = new FailedBatches<>(memory, clock, PARTITIONS_MAX, Duration.ZERO);
    }

    /**
     * Revises a request's results after those of all earlier requests, because a gap may be detected before the failure
     * that caused it is reported. Must be called in request order.
     *
     * @param outcomes to be completed on the worker
     */
    CompletableFuture<Void> reviseInOrder(CompletableFuture<List<Outcome>> outcomes) {
        previous = previous.thenAcceptBoth(outcomes, (done, all) -> all.forEach(this::revise));
        return previous;
    }

    private void revise(Outcome outcome) {
        Position failed = retriable.find(outcome.partition).orElse(null);
        retriable.remove(outcome.partition);
        PartitionProduceResponse result = outcome.result;
        if (failed != null
                && failed.precedes(outcome.batch)
                && result.errorCode() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code()) {
            // Clients retry this code, and know that the batch was not stored.
            result.setErrorCode(Errors.NOT_ENOUGH_REPLICAS.code())
                    .setErrorMessage("the earlier batch with the sequence number %d failed; send both again, in order"
                            .formatted(failed.sequence()));
        }
        if (Errors.forCode(result.errorCode()).exception() instanceof RetriableException
                && outcome.partition.topic().length() <= Names.CHARS_MAX) {
            var _ = retriable.tryPut(outcome.partition, outcome.batch);
        }
    }

    @Override
    public void close() {
        retriable.close();
    }
}
