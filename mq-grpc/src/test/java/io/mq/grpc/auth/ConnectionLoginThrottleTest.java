package io.mq.grpc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionLoginThrottleTest {

    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final ConnectionLoginThrottle throttle = new ConnectionLoginThrottle(socket);

    private void failManyLogins() {
        IntStream.range(0, ConnectionLoginThrottle.FAILED_LOGINS_MAX).forEach(i -> throttle.loginFailed("guess " + i));
    }

    private void advancePastCloseDelay() {
        socket.advanceTimeBy(ConnectionLoginThrottle.CLOSE_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        socket.runScheduledPendingTasks();
    }

    @Test
    void connectionWithManyFailedLoginsIsPausedThenClosed() {
        failManyLogins();
        assertThat(socket.config().isAutoRead()).isFalse();
        assertThat(socket.isOpen()).isTrue();

        advancePastCloseDelay();
        assertThat(socket.isOpen()).isFalse();
    }

    @Test
    void repeatingOneWrongPasswordIsNotThrottled() {
        IntStream.range(0, 1_000).forEach(i -> throttle.loginFailed("outdated"));

        assertThat(socket.config().isAutoRead()).isTrue();
    }

    @Test
    void connectionWithSuccessfulLoginIsNotThrottled() {
        failManyLogins();
        throttle.loginSucceeded();
        failManyLogins();
        advancePastCloseDelay();

        assertThat(socket.config().isAutoRead()).isTrue();
        assertThat(socket.isOpen()).isTrue();
    }
}
