package io.mq.grpc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DelayedRejectionsTest {

    private final BrokerException busy =
            BrokerException.of(Reason.BROKER_BUSY, "wait").retryAfter(Duration.ofSeconds(30));

    private final DelayedRejections refusals = new DelayedRejections();
    private final EmbeddedChannel socket = new EmbeddedChannel();
    private int ended;

    private void refuse(BrokerException reason) {
        refusals.refuse(reason, socket.eventLoop(), () -> ended++);
    }

    @Test
    void rejectionWithoutRetryAfterIsNotDelayed() {
        refuse(BrokerException.of(Reason.UNAUTHENTICATED, "wrong"));

        assertThat(ended).isOne();
    }

    @Test
    void rejectionsAreDelayedWhileThereIsCapacity() {
        socket.freezeTime();
        for (int i = 0; i <= DelayedRejections.DELAYED_CALLS_MAX; i++) {
            refuse(busy);
        }
        assertThat(ended).isOne();

        socket.advanceTimeBy(DelayedRejections.DELAY_MAX.toNanos(), TimeUnit.NANOSECONDS);
        socket.runScheduledPendingTasks();
        refuse(busy);

        assertThat(ended).isEqualTo(DelayedRejections.DELAYED_CALLS_MAX + 1);
    }
}
