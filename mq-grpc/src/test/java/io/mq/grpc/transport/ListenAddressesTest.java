package io.mq.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.config.Configuration;
import io.mq.core.config.ProcessSource;
import io.netty.util.NetUtil;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListenAddressesTest {

    @Test
    void defaultOmitsIpv6IfTheContainerHasTurnedItOff() {
        Configuration defaults = ProcessSource.readIsolated(Map.of(), Map.of());

        assertThat(ListenAddresses.of(defaults, /* isIpv4Only= */ true))
                .singleElement()
                .extracting(address -> NetUtil.toSocketAddressString(address))
                .isEqualTo("127.0.0.1:50051");
    }
}
