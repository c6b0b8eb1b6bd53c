package io.mq.grpc.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FrameSizeTest {

    private boolean isMemoryShort;

    private static int grow(FrameSize size) {
        for (int i = 0; i < 10; i++) {
            size.sent(size.next(), true);
        }
        return size.next();
    }

    @Test
    void frameSizeGrowsForFastConsumer() {
        FrameSize size = new FrameSize(() -> isMemoryShort);
        assertThat(size.next()).isEqualTo(FrameSize.MIN);
        size.sent(FrameSize.MIN, true);
        assertThat(size.next()).isEqualTo(2 * FrameSize.MIN);
        assertThat(grow(size)).isEqualTo(FrameSize.STREAM_MAX);
    }

    @Test
    void smallResponsesDoNotGrowFrameSize() {
        FrameSize size = new FrameSize(() -> isMemoryShort);
        for (int i = 0; i < 10; i++) {
            size.next();
            size.sent(100, true);
        }
        assertThat(size.next()).isEqualTo(FrameSize.MIN);
    }

    @Test
    void frameSizeIsMinimalWhileMemoryIsLow() {
        FrameSize size = new FrameSize(() -> isMemoryShort);
        grow(size);

        isMemoryShort = true;
        assertThat(size.next()).isEqualTo(FrameSize.MIN);

        isMemoryShort = false;
        assertThat(size.next()).isEqualTo(FrameSize.STREAM_MAX);
    }
}
