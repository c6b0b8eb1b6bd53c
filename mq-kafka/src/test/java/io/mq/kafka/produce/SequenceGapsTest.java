package io.mq.kafka.produce;

import static org.apache.kafka.common.protocol.Errors.MESSAGE_TOO_LARGE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.apache.kafka.common.protocol.Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.apache.kafka.common.protocol.Errors.REQUEST_TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.kafka.produce.ProducerConnection.Position;
import io.mq.kafka.produce.SequenceGaps.Outcome;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class SequenceGapsTest {

    private final SequenceGaps gaps =
            new SequenceGaps(new MemoryAccount(Share.CONNECTIONS, 1 << 20), InstantSource.system());

    @Test
    void gapWaitsForTheOutcomeOfTheEarlierRequest() {
        CompletableFuture<List<Outcome>> earlier = new CompletableFuture<>();
        var _ = gaps.reviseInOrder(earlier);
        Outcome later = outcome(0, 2, OUT_OF_ORDER_SEQUENCE_NUMBER);
        CompletableFuture<Void> revised = gaps.reviseInOrder(CompletableFuture.completedFuture(List.of(later)));
        assertThat(revised).isNotDone();

        earlier.complete(List.of(outcome(0, 1, REQUEST_TIMED_OUT)));

        assertThat(revised).isCompleted();
        assertThat(later.result().errorCode()).isEqualTo(NOT_ENOUGH_REPLICAS.code());
    }

    @Test
    void gapStandsOnceTheEarlierBatchHasAFinalOutcome() {
        for (Errors last : List.of(NONE, MESSAGE_TOO_LARGE)) {
            revise(0, 1, REQUEST_TIMED_OUT);
            revise(0, 1, last);

            assertThat(revise(0, 3, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    void sequenceNumbersWrapAround() {
        revise(0, Integer.MAX_VALUE, REQUEST_TIMED_OUT);

        assertThat(revise(0, 0, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(NOT_ENOUGH_REPLICAS);
    }

    @Test
    void oldestFailureIsForgotten() {
        for (int partition = 0; partition <= SequenceGaps.PARTITIONS_MAX; partition++) {
            revise(partition, 1, REQUEST_TIMED_OUT);
        }

        assertThat(revise(0, 2, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(revise(1, 2, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(NOT_ENOUGH_REPLICAS);
    }

    private Errors revise(int partition, int sequence, Errors error) {
        Outcome outcome = outcome(partition, sequence, error);
        gaps.reviseInOrder(CompletableFuture.completedFuture(List.of(outcome))).join();
        return Errors.forCode(outcome.result().errorCode());
    }

    private static Outcome outcome(int partition, int sequence, Errors error) {
        return new Outcome(
                new TopicPartition("t", partition),
                new Position(1, 0, sequence),
                new PartitionProduceResponse().setErrorCode(error.code()));
    }
}
