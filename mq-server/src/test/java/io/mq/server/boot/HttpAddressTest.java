package io.mq.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAddressTest {

    @ParameterizedTest
    @CsvSource({"[::]:1, 127.0.0.1:1", "0.0.0.0:1, 127.0.0.1:1", ":1, 127.0.0.1:1", "[::1]:1, [::1]:1", "n1:1, n1:1"})
    void localClientReachesAWildcardAddressOnLoopback(String listening, String reachable) {
        assertThat(HttpAddress.parse(listening).forLocalClient()).isEqualTo(reachable);
    }
}
