package io.mq.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShardProgressTest {

    private static final int SHARE_BYTES = 100;

    private long nanos;
    private final ShardProgress progress = new ShardProgress(() -> nanos);

    @Test
    void acceptsOnlyWhileTheStreamIsOpen() {
        assertThat(progress.accepts(SHARE_BYTES)).isFalse();
        progress.opened();
        assertThat(progress.accepts(SHARE_BYTES)).isTrue();
        progress.interrupted();
        assertThat(progress.accepts(SHARE_BYTES)).isFalse();
    }

    @Test
    void retriesDoNotRestartTheWait() {
        progress.opened();
        progress.sent();
        nanos += ShardProgress.WAIT_MAX.toNanos();
        progress.sent();
        progress.checkWait();
        assertThat(progress.accepts(SHARE_BYTES)).isFalse();

        progress.advanced(false);
        nanos += ShardProgress.WAIT_MAX.toNanos();
        progress.checkWait();
        assertThat(progress.accepts(SHARE_BYTES)).isTrue();
    }

    @Test
    void shardTakesOnlyItsShareOfTheBufferWithoutProgress() {
        progress.opened();
        progress.assigned(SHARE_BYTES);
        assertThat(progress.accepts(SHARE_BYTES)).isFalse();
        progress.advanced(true);
        assertThat(progress.accepts(SHARE_BYTES)).isTrue();
    }
}
