package io.mq.client.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.shaded.io.grpc.Status;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class ErrorsTest {

    @Test
    void timeoutNamesTheConnectionFailureWithoutItsStackTrace() {
        Status refused = Status.UNAVAILABLE.withCause(new ConnectException("Connection refused"));
        Status timeout = Status.DEADLINE_EXCEEDED.withDescription("Last Pick Failure=" + refused);

        assertThat(Errors.of(timeout.asRuntimeException()))
                .hasMessageContaining("Connection refused")
                .hasMessageNotContaining("ErrorsTest");
    }
}
