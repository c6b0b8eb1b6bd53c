package io.mq.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.kafka.produce.ProducerConnection.Position;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstBatchesTest {

    private static final Position BATCH = new Position(1, 0, 5);

    private final MemoryAccount memory = new MemoryAccount(Share.CONNECTIONS, 1 << 20);
    private long nowMillis;
    private FirstBatches batches = new FirstBatches(memory, () -> Instant.ofEpochMilli(nowMillis), true);

    private boolean tryStore(int partition, Position batch) {
        TopicPartition name = new TopicPartition("t", partition);
        try {
            batches.requireMayStart(name, batch);
        } catch (NotEnoughReplicasException e) {
            assertThat(batches.tryAddFailure(name, batch)).isTrue();
            return false;
        }
        batches.succeeded(name, batch);
        return true;
    }

    @Test
    void producerThatSkipsTheRefusedBatchMustStartANewEpoch() {
        assertThat(tryStore(0, BATCH)).isFalse();

        assertThatThrownBy(() -> tryStore(0, new Position(1, 0, 6))).isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(tryStore(0, new Position(1, 1, 0))).isTrue();
    }

    @Test
    void batchThatWasStoredThroughAnotherNodeIsForgotten() {
        assertThat(List.of(tryStore(0, BATCH), tryStore(1, BATCH))).containsOnly(false);

        nowMillis += FailedBatches.AGE_MAX.toMillis();

        Position later = new Position(1, 0, 100);
        assertThat(List.of(tryStore(0, later), tryStore(0, later))).containsExactly(false, true);
        assertThat(memory.used()).isZero();
    }

    @Test
    void otherClientsMustReconnectIfAFailureCannotBeRemembered() {
        batches = new FirstBatches(memory, InstantSource.fixed(Instant.EPOCH), false);

        assertThat(IntStream.rangeClosed(0, FirstBatches.FAILURES_MAX)
                        .filter(partition -> !batches.tryAddFailure(new TopicPartition("t", partition), BATCH)))
                .containsExactly(FirstBatches.FAILURES_MAX);
    }

    @Test
    void producersThatShareAConnectionResumeIndependently() {
        Position other = new Position(2, 0, 5);
        assertThat(List.of(tryStore(0, BATCH), tryStore(0, other))).containsOnly(false);

        assertThat(List.of(tryStore(0, BATCH), tryStore(0, other))).containsOnly(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void producerWithMorePartitionsThanTheLimitResumesInAll(boolean isMemoryFull) {
        long usedByOthers = isMemoryFull ? memory.limit() : 0;
        memory.charge(usedByOthers);
        int limit = isMemoryFull ? FailedBatches.ASSURED : FirstBatches.FAILURES_MAX;
        List<Integer> waiting =
                new ArrayList<>(IntStream.range(0, 3 * limit).boxed().toList());

        for (int round = 0; round < 4; round++) {
            assertThat(waiting).isNotEmpty();
            waiting.removeIf(partition -> tryStore(partition, BATCH));
        }

        assertThat(waiting).isEmpty();
        assertThat(memory.used()).isEqualTo(usedByOthers);
    }

    @Test
    void refusalsAreChargedUntilTheConnectionCloses() {
        IntStream.range(0, 10).forEach(partition -> tryStore(partition, BATCH));
        assertThat(memory.used()).isEqualTo(10 * FailedBatches.ENTRY_BYTES);

        batches.close();
        tryStore(0, BATCH);

        assertThat(memory.used()).isZero();
    }

    @Test
    void refusalsThatAreNeverRetriedMakeRoomForOthers() {
        IntStream.rangeClosed(1, FirstBatches.FAILURES_MAX).forEach(partition -> tryStore(partition, BATCH));
        assertThat(List.of(tryStore(0, BATCH), tryStore(0, BATCH))).containsOnly(false);

        nowMillis += FirstBatches.RETRY_TIME.toMillis();

        assertThat(List.of(tryStore(0, BATCH), tryStore(0, BATCH))).containsExactly(false, true);
    }
}
