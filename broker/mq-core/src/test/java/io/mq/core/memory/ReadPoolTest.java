package io.mq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadPoolTest {

    private static final int BATCH_BYTES = 8 << 20;
    private static final Duration SOON = Duration.ofSeconds(30);

    private final MemoryAccount memory = new MemoryAccount(Share.LARGE_READS, 16 << 20);
    private final ReadPool pool = new ReadPool(2, Executors.defaultThreadFactory(), memory);
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    @AfterEach
    void stopPool() {
        mayEnd.complete(null);
        pool.shutdown();
    }

    private CompletableFuture<Void> read(int batchBytes, Runnable work) {
        return CompletableFuture.runAsync(
                () -> {
                    ReadPool.admit(batchBytes);
                    work.run();
                },
                pool);
    }

    @Test
    void largeReadsWaitForMemoryWithoutBlockingSmallReads() {
        List<CompletableFuture<Void>> large =
                Stream.generate(() -> read(BATCH_BYTES, mayEnd::join)).limit(10).toList();
        await().atMost(SOON).until(() -> memory.waiting() == 9);

        assertThat(memory.used()).isEqualTo(3L * BATCH_BYTES);
        assertThat(read(ReadPool.LARGE_BYTES, () -> {})).succeedsWithin(SOON);

        mayEnd.complete(null);
        assertThat(large).allSatisfy(read -> assertThat(read).succeedsWithin(SOON));
        await().atMost(SOON).until(() -> memory.used() == 0 && pool.getPoolSize() <= 2);
    }

    @Test
    void admittedTaskIsChargedForALargerBatchWithoutWaiting() {
        var _ = read(3 << 20, () -> {
            ReadPool.admit(BATCH_BYTES);
            mayEnd.join();
        });

        await().atMost(SOON).until(() -> memory.used() == 3L * BATCH_BYTES);
    }

    @Test
    void threadsOutsidePoolNeverWaitForMemory() {
        memory.charge(memory.limit());

        ReadPool.admit(BATCH_BYTES);

        assertThat(ReadPool.needsAdmission(BATCH_BYTES)).isFalse();
        assertThat(memory.waiting()).isZero();
    }
}
