package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacedBarrierTest {

    private final List<CompletableFuture<Void>> started = new ArrayList<>();
    private final Queue<Runnable> pauses = new ArrayDeque<>();

    private PacedBarrier barrier(Duration timeout) {
        return new PacedBarrier(
                () -> {
                    started.add(new CompletableFuture<>());
                    return started.getLast();
                },
                pauses::add,
                timeout);
    }

    @Test
    void aBoundedNumberOfLaterCallersShareOneNewBarrierAfterThePause() {
        PacedBarrier barrier = barrier(Duration.ofHours(1));
        var first = barrier.tryPass();
        var later = Stream.generate(barrier::tryPass)
                .limit(PacedBarrier.WAITING_MAX)
                .toList();
        assertThat(barrier.tryPass()).isCompletedWithValue(false);

        started.get(0).complete(null);
        assertThat(first).isCompletedWithValue(true);
        assertThat(later).noneMatch(CompletableFuture::isDone);
        assertThat(started).hasSize(1);

        pauses.remove().run();
        started.get(1).completeExceptionally(Router.noLeader());
        pauses.remove().run();
        assertThat(later).noneMatch(CompletableFuture::join);
        assertThat(started).hasSize(2);
    }

    @Test
    void callersStopWaitingForABarrierThatHangs() {
        PacedBarrier barrier = barrier(Duration.ofMillis(1));

        assertThat(barrier.tryPass().join()).isFalse();
        assertThat(barrier.tryPass().join()).isFalse();
        assertThat(barrier.tryPass()).isCompletedWithValue(false);
        assertThat(started).hasSize(1);
    }
}
