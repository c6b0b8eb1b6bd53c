package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class LocalHostTest {

    @Test
    void unresolvableHostNameIsReportedWithNextStep() {
        Exception fromPayara = new Exception(new RuntimeException(new UnknownHostException("node-7")));

        assertThatThrownBy(() -> LocalHost.throwIfUnresolvable(fromPayara))
                .hasMessageContainingAll("host name does not resolve", "node-7", "/etc/hosts");
    }

    @Test
    void otherFailuresAreNotBlamedOnTheHostName() {
        Exception other = new RuntimeException(new IOException("Read-only file system"));

        assertThatNoException().isThrownBy(() -> LocalHost.throwIfUnresolvable(other));
    }
}
