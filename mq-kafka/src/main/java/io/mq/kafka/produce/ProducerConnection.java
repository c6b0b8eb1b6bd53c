package io.mq.kafka.produce;

import io.mq.kafka.record.ProducedBatch;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the pipelined Produce requests of one connection in order, also when one of them waits or is refused.
 *
 * <p>If the partition does not know a batch's producer, the next request waits for the outcome of that batch. Otherwise
 * {@link FirstBatches} would refuse the producer's second batch.
 *
 * <p>Confined to the connection's worker.
 */
final class ProducerConnection {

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

    /** Returns whether later requests must store nothing, because the connection closes before they are answered. */
    boolean isClosing() {
        return isClosing;
    }

    void markClosing() {
        isClosing = true;
    }
}
