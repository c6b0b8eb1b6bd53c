package io.mq.core.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void hungTaskTimesOutAndAppearsInTheThreadDump() {
        CompletableFuture<Void> never = new CompletableFuture<>();
        assertThatIOException()
                .isThrownBy(() -> Deadlines.run("closing the door", Duration.ofMillis(1), never::join))
                .withMessageContaining("closing the door has not finished within 1 ms");
        await().until(() -> Deadlines.threadDump().contains("\"mq: closing the door\" WAITING"));
        never.complete(null);
    }

    @Test
    void failureOfTheTaskReachesTheCaller() {
        IOException failure = new IOException("the disk is gone");
        assertThatIOException()
                .isThrownBy(() -> Deadlines.run("closing", LONG, () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @Test
    void interruptingTheCallerDoesNotAbortTheWaitOrTheTask() throws IOException {
        AtomicBoolean isTaskInterrupted = new AtomicBoolean(true);
        Thread.currentThread().interrupt();
        Deadlines.run(
                "closing",
                LONG,
                () -> isTaskInterrupted.set(Thread.currentThread().isInterrupted()));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(isTaskInterrupted).isFalse();
    }
}
