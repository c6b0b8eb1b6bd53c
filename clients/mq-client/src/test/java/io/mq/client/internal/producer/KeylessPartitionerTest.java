package io.mq.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeylessPartitionerTest {

    private static final int MESSAGE_BYTES = 100;
    private static final int BATCH_BYTES = 1_000;

    private long unconfirmedBytes;
    private List<Integer> unavailable = List.of();
    private final KeylessPartitioner partitioner = new KeylessPartitioner(
            () -> unconfirmedBytes, () -> BATCH_BYTES, partition -> !unavailable.contains(partition));

    @Test
    void turnEndsWhenItsPartitionBecomesUnavailable() {
        unconfirmedBytes = 1 << 20;
        assertThat(choose(2, 3)).containsExactly(0, 0);
        unavailable = List.of(0);
        assertThat(choose(2, 3)).containsExactly(1, 1);
    }

    @Test
    void skipsUnavailablePartitionsUnlessAllAre() {
        unavailable = List.of(1);
        assertThat(choose(4, 3)).containsExactly(0, 2, 0, 2);
        unavailable = List.of(0, 1, 2);
        assertThat(choose(3, 3)).containsExactly(0, 1, 2);
    }

    @Test
    void usesRoundRobinUnderLightLoad() {
        assertThat(choose(7, 3)).containsExactly(0, 1, 2, 0, 1, 2, 0);
    }

    @Test
    void fillsOneBatchPerPartitionUnderHeavyLoad() {
        unconfirmedBytes = 1 << 20;

        assertThat(choose(30, 1_000))
                .isEqualTo(IntStream.range(0, 30).mapToObj(i -> i / 10).toList());
    }

    @Test
    void unacknowledgedBurstIsSpreadOverAllPartitions() {
        int[] messages = new int[4];
        for (int i = 0; i < 60; i++) {
            messages[partitioner.choose(MESSAGE_BYTES, messages.length)]++;
            unconfirmedBytes += MESSAGE_BYTES;
        }

        assertThat(Arrays.stream(messages).boxed())
                .allSatisfy(count -> assertThat(count).isBetween(10, 20));
    }

    @Test
    void switchesPartitionAfterMessageAboveBatchSize() {
        unconfirmedBytes = 1 << 20;

        assertThat(partitioner.choose(5 * BATCH_BYTES, 3)).isEqualTo(0);
        assertThat(partitioner.choose(MESSAGE_BYTES, 3)).isEqualTo(1);
    }

    private List<Integer> choose(int messages, int partitions) {
        return IntStream.range(0, messages)
                .mapToObj(i -> partitioner.choose(MESSAGE_BYTES, partitions))
                .toList();
    }
}
