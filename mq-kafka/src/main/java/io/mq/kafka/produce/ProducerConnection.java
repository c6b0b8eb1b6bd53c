package io.mq.kafka.produce;

import io.mq.kafka.record.ProducedBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;

/**
 * Keeps the pipelined Produce requests of one connection in order, also when one of them waits or is refused.
 *
 * <p>A partition checks the sequence numbers of a producer that it knows. An unknown producer may start at any number,
 * so if its first batch failed, the second would be stored and the retry of the first refused. The connection
 * therefore awaits the outcome of such a first batch, remembers a failure, and refuses the later batches.
 *
 * <p>Confined to the connection's worker.
 */
final class ProducerConnection {

    /** Bounds the memory of a connection. With more failures it is closed, and the client resends in order. */
    private static final int FAILURES_MAX = 128;

    /** The first batch of an unknown producer that failed, by partition. */
    private final Map<TopicPartition, Position> failures = new HashMap<>();

    /** Completes when the next request may submit its batches. */
    private CompletableFuture<Void> turn = CompletableFuture.completedFuture(null);

    private boolean isClosing;

    record Position(long producerId, int epoch, int sequence) {

        static Position of(ProducedBatch batch) {
            return new Position(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        }

        boolean precedes(Position other) {
            // Sequence numbers wrap around at 2^31, so the sign of their difference is in bit 30.
            return producerId == other.producerId && epoch == other.epoch && ((other.sequence - sequence) << 1) > 0;
        }
    }

    /**
     * Returns a future that completes on the worker when all earlier requests have ended their turns.
     *
     * @param ended to be completed on the worker, when the caller's turn ends
     */
    CompletableFuture<Void> awaitTurn(CompletableFuture<Void> ended) {
        CompletableFuture<Void> previous = turn;
        turn = ended;
        return previous;
    }

    /** Checks the batch of a producer that the partition does not know. */
    void requireNoFailureBefore(TopicPartition partition, Position batch) {
        Position failed = failures.get(partition);
        if (failed != null && failed.precedes(batch)) {
            throw new OutOfOrderSequenceException("expected the sequence number %d, whose batch failed, found %d"
                    .formatted(failed.sequence, batch.sequence));
        }
    }

    void succeeded(TopicPartition partition) {
        failures.remove(partition);
    }

    /** Remembers a failure. Returns false if there are too many, so that the connection must be closed. */
    boolean tryAddFailure(TopicPartition partition, Position batch) {
        failures.merge(partition, batch, (earlier, later) -> earlier.precedes(later) ? earlier : later);
        return failures.size() <= FAILURES_MAX;
    }

    /** Returns whether later requests must store nothing, because the connection closes before they are answered. */
    boolean isClosing() {
        return isClosing;
    }

    void markClosing() {
        isClosing = true;
    }
}
