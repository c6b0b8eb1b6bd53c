package io.mq.grpc.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import org.junit.jupiter.api.Test;

class RawCallTest {

    /** The default implementations in {@link ServerCall} do nothing, so an inherited setter would be ignored. */
    @Test
    void overridesEveryMethodOfServerCall() {
        assertThat(RawCall.class.getMethods()).noneMatch(method -> method.getDeclaringClass() == ServerCall.class);
    }
}
