package io.mq.web.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mq.core.config.Configuration;
import io.mq.core.tls.NodeTls;
import io.mq.core.tls.OpenSsl;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnonymousAccessTest {

    private static final String LOOPBACK = "127.0.0.1";
    private static final String OTHER = "192.0.2.1";

    private static final Map<String, String> NAMED = Map.of(
            "mq.access.allowed-hosts", "MQ.example.com, *.svc.example",
            "mq.cluster.addr", "n1.nodes.example:7800",
            "mq.http-url", "https://web.nodes.example:8181/mq",
            "mq.access.trusted-proxies", LOOPBACK);

    private static AnonymousAccess of(Map<String, String> settings, boolean isStockServer) {
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        return new AnonymousAccess(configuration, NodeTls.from(configuration, Optional.empty()), isStockServer);
    }

    /** Returns the refusal, or null. */
    private static Throwable refusal(AnonymousAccess access, String peer, String... headers) {
        return catchThrowable(() -> access.admit(
                peer,
                name -> Stream.of(headers)
                        .filter(line -> line.startsWith(name + ": "))
                        .map(line -> line.substring(name.length() + 2))
                        .toList()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:8080",
                "localhost.",
                "app.localhost",
                "mq-n1:8081",
                "10.1.2.3:80",
                "[::1]:8080",
                "[::ffff:10.1.2.3]",
                "mq.EXAMPLE.com.:443",
                "a.b.svc.example",
                "n1.nodes.example:8080",
                "web.nodes.example"
            })
    void addressesAndOwnOrConfiguredNamesAreServed(String host) {
        assertThat(refusal(of(NAMED, false), OTHER, "host: " + host)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "site.example",
                "127.0.0.1.site.example:8080",
                "localhost.site.example",
                "mq.example.com.site.example",
                "xmq.example.com",
                "xsvc.example",
                "example."
            })
    void otherNamesAreRefusedUnlessSignInIsRequiredOrAllAreAllowed(String host) {
        String header = "host: " + host;

        for (Map<String, String> open :
                List.of(NAMED, Map.of("mq.access.sign-in", "off"), Map.of("mq.access.sign-in", "optional"))) {
            assertThat(refusal(of(open, false), LOOPBACK, header)).hasMessageContaining("mq.access.allowed-hosts");
        }
        assertThat(refusal(of(Map.of("mq.access.sign-in", "required"), false), LOOPBACK, header))
                .isNull();
        assertThat(refusal(of(Map.of("mq.access.allowed-hosts", "*"), false), LOOPBACK, header))
                .isNull();
    }

    @Test
    void namesInTheCertificateAreServed(@TempDir Path directory) throws Exception {
        OpenSsl files = OpenSsl.in(directory);
        files.authority("ca");
        files.certificate(
                "server",
                "ca",
                "ec -pkeyopt ec_paramgen_curve:P-256",
                "subjectAltName=DNS:mq.example.com,IP:127.0.0.1");
        AnonymousAccess access = of(
                Map.of(
                        "mq.tls.certificate", files.file("server.pem").toString(),
                        "mq.tls.key", files.file("server.key").toString()),
                false);

        assertThat(refusal(access, OTHER, "host: mq.example.com")).isNull();
        assertThat(refusal(access, OTHER, "host: site.example")).isNotNull();
    }

    @Test
    void nameAtTrustedProxyIsCheckedUnlessItsCertificateVouchesForIt() {
        AnonymousAccess access = of(NAMED, false);
        String foreign = "x-forwarded-host: site.example";
        String https = "x-forwarded-proto: https";

        assertThat(refusal(access, LOOPBACK, "host: 10.0.0.7", foreign)).hasMessageContaining("site.example");
        assertThat(refusal(access, LOOPBACK, "host: 10.0.0.7", "forwarded: host=site.example"))
                .hasMessageContaining("site.example");
        assertThat(refusal(access, LOOPBACK, "host: 10.0.0.7", foreign, https)).isNull();
        assertThat(refusal(access, LOOPBACK, "host: site.example", "x-forwarded-host: localhost", https))
                .hasMessageContaining("site.example");
    }

    @Test
    void stockServerServesOnlyLoopbackUntilSignInIsChosen() {
        AnonymousAccess access = of(NAMED, true);

        assertThat(refusal(access, LOOPBACK)).isNull();
        assertThat(refusal(access, "0:0:0:0:0:0:0:1")).isNull();
        assertThat(refusal(access, OTHER, "x-forwarded-for: 127.0.0.1")).hasMessageContaining("mq.access.sign-in");
        assertThat(refusal(access, LOOPBACK, "x-forwarded-for: " + OTHER)).hasMessageContaining("mq.access.sign-in");
        for (String mode : List.of("off", "optional", "required")) {
            assertThat(refusal(of(Map.of("mq.access.sign-in", mode), true), OTHER))
                    .isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"https://mq.example.com", "mq.example.com:8080", "mq.*.com", "*example.com", ".example.com"})
    void settingRefusesWhatIsNoName(String value) {
        assertThatThrownBy(() -> of(Map.of("mq.access.allowed-hosts", value), false))
                .hasMessageContaining("is not a name");
    }
}
