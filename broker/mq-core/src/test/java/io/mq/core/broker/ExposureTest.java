package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.config.Configuration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExposureTest {

    private static Optional<String> warning(Map<String, String> settings) {
        return Exposure.warning(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))));
    }

    @Test
    void noWarningForLoopbackAddresses() {
        assertThat(warning(Map.of())).isEmpty();
        assertThat(warning(Map.of("mq.addr", "localhost:50051", "mq.http-addr", "[::1]:8080")))
                .isEmpty();
    }

    @Test
    void warningNamesExposedAddressesAndInsecureSettings() {
        assertThat(warning(Map.of("mq.addr", "0.0.0.0:50051")))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("0.0.0.0:50051", "mq.tls.certificate", "mq secure")
                        .doesNotContain("8080"));
        assertThat(warning(Map.of("mq.kafka.addr", "0.0.0.0:9092")))
                .hasValueSatisfying(text -> assertThat(text).contains("0.0.0.0:9092", "mq secure"));
        assertThat(warning(Map.of("mq.http-addr", "*:8080", "mq.tls.certificate", "c", "mq.tls.accept-plain", "true")))
                .hasValueSatisfying(text -> assertThat(text).contains(":8080", "mq.tls.accept-plain"));
    }

    @Test
    void noWarningWhenTlsAndAuthenticationAreRequired() {
        assertThat(warning(Map.of(
                        "mq.addr", "0.0.0.0:50051",
                        "mq.tls.certificate", "server.pem",
                        "mq.access.sign-in", "required")))
                .isEmpty();
    }
}
