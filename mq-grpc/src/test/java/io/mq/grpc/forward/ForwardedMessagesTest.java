package io.mq.grpc.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ForwardedMessagesTest {

    private static final InputStream MESSAGE = new ByteArrayInputStream(new byte[0]);

    private final MemoryAccount all = new MemoryAccount(Share.FORWARDING, 200);

    private final class Direction extends ForwardedMessages {

        private final AtomicBoolean isReady = new AtomicBoolean(true);
        private final AtomicInteger asked = new AtomicInteger();
        private final AtomicInteger sent = new AtomicInteger();

        Direction() {
            super(all, new ForwardingCounters(), Runnable::run);
        }

        @Override
        boolean isReceiverReady() {
            return isReady.get();
        }

        @Override
        void requestNext() {
            asked.incrementAndGet();
        }

        @Override
        void send(InputStream message) {
            sent.incrementAndGet();
        }
    }

    private final Direction direction = new Direction();

    @Test
    void nextMessageIsRequestedOnlyWhenReceiverIsReady() {
        direction.requestIfReady();
        direction.requestIfReady();
        assertThat(direction.asked).hasValue(1);
        direction.isReady.set(false);

        assertThat(direction.tryForward(MESSAGE, 10)).isTrue();
        assertThat(direction.asked).hasValue(1);

        direction.isReady.set(true);
        direction.requestIfReady();
        assertThat(direction.asked).hasValue(2);
    }

    @Test
    void readingPausesUntilOtherCallsReleaseMemory() {
        Direction slow = new Direction();
        slow.requestIfReady();
        slow.isReady.set(false);
        assertThat(slow.tryForward(MESSAGE, 100)).isTrue();

        direction.requestIfReady();
        assertThat(direction.asked).hasValue(0);

        slow.release();
        assertThat(direction.asked).hasValue(1);
    }

    @Test
    void messageIsNotForwardedWhenBudgetIsExhausted() {
        direction.isReady.set(false);
        assertThat(direction.tryForward(MESSAGE, 300)).as("the only message").isTrue();

        assertThat(direction.tryForward(MESSAGE, 1)).isFalse();
        assertThat(direction.sent).hasValue(1);

        direction.release();
        assertThat(direction.tryForward(MESSAGE, 1)).isTrue();
    }

    @Test
    void noMessageIsRequestedAfterStop() {
        direction.stop();
        direction.requestIfReady();
        assertThat(direction.asked).hasValue(0);
    }
}
