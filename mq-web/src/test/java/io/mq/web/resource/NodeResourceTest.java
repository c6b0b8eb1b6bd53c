package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeResourceTest {
    @ParameterizedTest
    @CsvSource({"0.0.0.0, mq.example:7", "192.0.2.1, mq.example:7", "192.0.2.2, 192.0.2.2:7"})
    void advertisesGrpcAddressThatClientCanReach(String listening, String expected) {
        assertThat(NodeResource.reachable(List.of(new InetSocketAddress(listening, 7)), "192.0.2.1", "mq.example"))
                .contains(expected);
    }
}
