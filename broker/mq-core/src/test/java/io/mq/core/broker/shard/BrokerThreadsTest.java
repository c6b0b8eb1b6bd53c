package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class BrokerThreadsTest {

    private final BrokerThreads threads = BrokerThreads.start(2, new MemoryAccount(Share.LARGE_READS, 1));

    /** The broker unlocks the data directory after {@code stop()} returns, so no task may still be running by then. */
    @Test
    void stopWaitsForRunningTasksEvenIfInterrupted() {
        CountDownLatch isDone = new CountDownLatch(1);
        CompletableFuture<Boolean> wasInterruptedAtWork = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        isDone.await();
                        return false;
                    } catch (InterruptedException e) {
                        return true;
                    }
                },
                threads.journalFiles());
        CompletableFuture<Boolean> keptItsInterrupt = new CompletableFuture<>();
        Thread stopping = new Thread(() -> {
            threads.stop();
            keptItsInterrupt.complete(Thread.currentThread().isInterrupted());
        });
        stopping.start();
        stopping.interrupt();
        await().until(() -> threads.journalFiles().isShutdown());
        assertThat(keptItsInterrupt).isNotDone();
        isDone.countDown();
        assertThat(keptItsInterrupt).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
        assertThat(wasInterruptedAtWork).isCompletedWithValue(false);
    }

    @Test
    void stoppedPoolRejectsNewTasks() {
        threads.stop();
        assertThat(catchThrowable(() -> threads.delivery().execute(() -> {})))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void threadsDoNotKeepTheProcessAlive() {
        assertThat(CompletableFuture.supplyAsync(() -> Thread.currentThread().isDaemon(), threads.delivery()))
                .succeedsWithin(Duration.ofSeconds(20))
                .isEqualTo(true);
        assertThat(threads.journalWriter().newThread(() -> {}).isDaemon()).isTrue();
        threads.stop();
    }
}
