package io.mq.core.queue.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SearchWaitTest {
    private long millis;
    private final SearchWait wait = new SearchWait(() -> millis * 1_000_000);

    private void search(long durationMillis, int admitted) {
        wait.searchStarted();
        millis += durationMillis;
        wait.searchEnded(admitted);
    }

    @Test
    void shortBreakBetweenFruitlessSearchesAllowsNoNewWait() {
        search(1500, 0);

        millis += 5;
        assertThat(wait.isAllowed()).isFalse();
        millis += 1000;
        assertThat(wait.isAllowed()).isTrue();
    }

    @Test
    void overlappingSearchesUseTheTimeOnce() {
        wait.searchStarted();
        search(1499, 0);

        assertThat(wait.isAllowed()).isTrue();
        millis++;
        assertThat(wait.isAllowed()).isFalse();
    }

    @Test
    void searchThatFindsManyMessagesAllowsTheNextWait() {
        search(5000, 1000);

        assertThat(wait.isAllowed()).isTrue();
    }
}
