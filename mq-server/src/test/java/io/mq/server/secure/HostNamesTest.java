package io.mq.server.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostNamesTest {

    @ParameterizedTest
    @CsvSource({
        "n1.example, n1.example",
        "*.mq.example, *.mq.example",
        "10.0.0.1, 10.0.0.1",
        "[2001:db8::1], 2001:db8::1",
        "0:0:0:0:0:0:0:1, ::1",
        "müller.example, xn--mller-kva.example",
        "1and1.example, 1and1.example",
    })
    void normalizesHostForCertificate(String text, String host) {
        assertThat(HostNames.find(text)).contains(host);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n1.example:50051",
                "https://n1.example",
                "256.0.0.1",
                "10.0.0",
                "a..b",
                "-a",
                "a,dns:evil.example",
                "n*.example",
                "1:2",
                "beef:",
                "a b",
            })
    void rejectsInvalidHost(String text) {
        assertThat(HostNames.find(text)).isEmpty();
    }

    @Test
    void machineHostsStartWithLoopbackAndHaveNoDuplicates() throws Exception {
        HostNames hosts = HostNames.ofThisMachine().and(List.of("::1", "n1.example", "localhost"));

        assertThat(hosts.hosts())
                .startsWith("localhost", "127.0.0.1", "::1")
                .endsWith("n1.example")
                .doesNotHaveDuplicates();
    }

    @Test
    void sanExtensionDistinguishesDnsNamesFromIpAddresses() {
        assertThat(HostNames.of(List.of("localhost", "127.0.0.1", "::1")).extension())
                .isEqualTo("san=dns:localhost,ip:127.0.0.1,ip:::1");
    }
}
