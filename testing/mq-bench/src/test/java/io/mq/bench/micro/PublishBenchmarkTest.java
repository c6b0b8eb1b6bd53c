package io.mq.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * JMH divides each benchmark's time by a declared message count. These tests check that the benchmark really stores
 * that many messages.
 */
class PublishBenchmarkTest {

    private final PublishBenchmark benchmark = new PublishBenchmark();

    @BeforeEach
    void open() throws IOException {
        benchmark.open();
        benchmark.createTopic();
    }

    @AfterEach
    void close() throws IOException {
        benchmark.close();
    }

    @Test
    void batchBenchmarkStoresTheDeclaredMessageCount() {
        benchmark.batch();

        assertThat(benchmark.stored()).isEqualTo(Batches.MESSAGES);
    }

    @Test
    void directWriteBenchmarkStoresTheDeclaredMessageCount() {
        benchmark.batchesPlaced();

        assertThat(benchmark.stored()).isEqualTo(PublishBenchmark.PLACED * Batches.MESSAGES);
    }

    @Test
    void singleMessageBenchmarkStoresTheDeclaredMessageCount() {
        benchmark.messages();

        assertThat(benchmark.stored()).isEqualTo(Batches.MESSAGES);
    }

    @Test
    void theNextIterationStartsWithAnEmptyTopic() {
        benchmark.batch();
        benchmark.deleteTopic();
        benchmark.createTopic();

        assertThat(benchmark.stored()).isZero();
    }
}
