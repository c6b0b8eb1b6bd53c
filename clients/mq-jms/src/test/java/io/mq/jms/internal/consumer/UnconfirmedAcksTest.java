package io.mq.jms.internal.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UnconfirmedAcksTest {
    private final CompletableFuture<Void> oldest = new CompletableFuture<>();

    @Test
    void lazySessionWaitsOnlyAtTheLimit() {
        UnconfirmedAcks acks = new UnconfirmedAcks(true);
        acks.add(oldest, "t");
        for (int i = 1; i < UnconfirmedAcks.LAZY_MAX; i++) {
            assertThat(acks.room()).isCompleted();
            acks.add(new CompletableFuture<>(), "t");
        }
        assertThat(acks.room()).isNotDone();
        oldest.complete(null);
        assertThat(acks.room()).isCompleted();
    }

    @Test
    void strictSessionWaitsForEveryAnswerAndContinuesAfterAFailure() {
        UnconfirmedAcks acks = new UnconfirmedAcks(false);
        acks.add(oldest, "t");
        acks.add(CompletableFuture.completedFuture(null), "t");
        assertThat(acks.room()).isNotDone();
        oldest.completeExceptionally(new IllegalStateException("lease lost"));
        assertThat(acks.room()).isCompleted();
    }
}
