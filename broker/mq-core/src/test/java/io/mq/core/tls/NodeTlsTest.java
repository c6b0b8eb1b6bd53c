package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.config.Configuration;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients have separate CAs, so a client cannot be mistaken for a node, or a node for a client. */
class NodeTlsTest {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    @TempDir
    private static Path directory;

    private static OpenSsl files;

    @BeforeAll
    static void create() throws Exception {
        files = OpenSsl.in(directory);
        files.authority("clients");
        files.authority("nodes");
        files.certificate("below", "nodes", KEY, "basicConstraints=CA:true", "keyUsage=keyCertSign");
        files.certificate("server", "clients", KEY, "subjectAltName=DNS:mq.example");
        files.certificate("node", "nodes", KEY, "subjectAltName=IP:127.0.0.1");
        files.join("node.both", "node.key", "node.pem");
        files.join("server.both", "server.key", "server.pem");
    }

    private static NodeTls of(String... more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "mq.cluster.tls.keystore", files.file("node.both").toString(),
                "mq.cluster.tls.truststore", files.file("nodes.pem").toString(),
                "mq.tls.certificate", files.file("server.both").toString()));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        return NodeTls.from(configuration, NodeFiles.certificates(configuration, new HostAndPort("127.0.0.1", 7800)));
    }

    private static List<X509Certificate> chain(LiveCertificates certificates) {
        return certificates.contents().identity().chain();
    }

    @Test
    void rejectsNodeCaAsClientCa() {
        for (String authority : List.of("nodes.pem", "below.pem")) {
            assertThatThrownBy(() ->
                            of("mq.tls.client-authority", files.file(authority).toString()))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll(
                            "mq.tls.client-authority", authority, "mq.cluster.tls.truststore", "impersonate a node");
        }
        assertThat(of("mq.tls.client-authority", files.file("clients.pem").toString())
                        .server())
                .isPresent();
    }

    @Test
    void onlyCertificateFromNodeCaIdentifiesNode() {
        NodeTls tls = of();

        assertThat(tls.peers().isNode(chain(tls.forNodes().orElseThrow()))).isTrue();
        assertThat(tls.peers().isNode(chain(tls.forClients().orElseThrow()))).isFalse();
        assertThat(tls.peers().isNode(List.of())).isFalse();
        assertThat(NodeTls.NONE.peers().isNode(chain(tls.forNodes().orElseThrow())))
                .isFalse();
    }

    @Test
    void cachedNodeValidationExpiresWithCertificate() {
        LiveCertificates nodes = of().forNodes().orElseThrow();
        Instant[] now = {nodes.expiresAt().minusSeconds(1)};
        InstantSource clock = () -> now[0];
        PeerCertificates peers = new PeerCertificates(Optional.of(nodes), clock);
        assertThat(peers.isNode(chain(nodes))).isTrue();

        now[0] = nodes.expiresAt().plus(Duration.ofSeconds(1));

        assertThat(peers.isKnown(chain(nodes))).isFalse();
    }

    @Test
    void clientTlsInClusterRequiresNodeCertificates() {
        Map<String, String> settings =
                Map.of("mq.tls.certificate", files.file("server.both").toString(), "mq.cluster.addr", "127.0.0.1:7800");

        assertThatThrownBy(() -> NodeTls.from(
                        Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))),
                        Optional.empty()))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("mq.cluster.tls.keystore is not", "mq.tls.accept-plain=true");
    }
}
