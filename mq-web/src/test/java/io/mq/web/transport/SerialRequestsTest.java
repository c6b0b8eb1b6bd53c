package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SerialRequestsTest {

    private final SerialRequests requests = new SerialRequests();
    private final Queue<Runnable> workers = new ArrayDeque<>();

    @Test
    void nextStepStartsOnlyAfterPreviousStepEndsEvenIfItFails() {
        var failing = requests.submit(() -> Integer.parseInt("x"), workers::add, new CompletableFuture<>());
        var next = requests.submit(() -> 2, workers::add, new CompletableFuture<>());
        assertThat(workers).hasSize(1);

        workers.remove().run();
        workers.remove().run();

        assertThat(failing).isCompletedExceptionally();
        assertThat(next).isCompletedWithValue(2);
    }

    @Test
    void requestsBeyondTheLimitAreRefusedUntilOneHasEnded() {
        for (int i = 0; i < SerialRequests.WAITING_MAX; i++) {
            assertThat(requests.submit(() -> 1, workers::add, new CompletableFuture<>()))
                    .isNotDone();
        }
        assertThatThrownBy(() -> requests.submit(() -> 1, workers::add, new CompletableFuture<>()))
                .hasMessageContaining("'http-serial-requests'");

        workers.remove().run();

        assertThat(requests.submit(() -> 1, workers::add, new CompletableFuture<>()))
                .isNotDone();
    }

    @Test
    void blockedWriteDoesNotDelayTheNextStep() {
        CompletableFuture<Void> responding = new CompletableFuture<>();
        var _ = requests.submit(() -> 1, workers::add, responding);
        var _ = requests.submit(() -> 2, workers::add, new CompletableFuture<>());
        assertThat(workers).hasSize(1);

        responding.complete(null);

        assertThat(workers).hasSize(2);
    }
}
