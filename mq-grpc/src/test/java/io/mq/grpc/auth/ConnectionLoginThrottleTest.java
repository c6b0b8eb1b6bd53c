package io.mq.grpc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionLoginThrottleTest {

    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final ConnectionLoginThrottle watch = new ConnectionLoginThrottle(socket);

    private void guess() {
        IntStream.range(0, ConnectionLoginThrottle.FAILED_LOGINS_MAX).forEach(i -> watch.refused("guess " + i));
    }

    private void letTheSilencePass() {
        socket.advanceTimeBy(ConnectionLoginThrottle.SILENCE.toNanos(), TimeUnit.NANOSECONDS);
        socket.runScheduledPendingTasks();
    }

    @Test
    void connectionWithManyFailedLoginsIsPausedThenClosed() {
        guess();
        assertThat(socket.config().isAutoRead()).isFalse();
        assertThat(socket.isOpen()).isTrue();

        letTheSilencePass();
        assertThat(socket.isOpen()).isFalse();
    }

    @Test
    void repeatingOneWrongPasswordIsNotThrottled() {
        IntStream.range(0, 1_000).forEach(i -> watch.refused("outdated"));

        assertThat(socket.config().isAutoRead()).isTrue();
    }

    @Test
    void connectionWithSuccessfulLoginIsNotThrottled() {
        guess();
        watch.served();
        guess();
        letTheSilencePass();

        assertThat(socket.config().isAutoRead()).isTrue();
        assertThat(socket.isOpen()).isTrue();
    }
}
