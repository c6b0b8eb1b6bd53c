package io.mq.web.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.config.Configuration;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.NodeTls;
import io.mq.core.tls.OpenSsl;
import io.mq.core.tls.ServerTls;
import io.mq.core.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwarding uses the node certificates, regardless of the certificate that the leader presents to clients. */
class HttpForwarderTlsTest {

    private static final int TIMEOUT_SECONDS = 30;

    @TempDir
    private static Path directory;

    private static OpenSsl openSsl;
    private static TestAuthority nodes;

    private final KnownLeadership leadership = new KnownLeadership();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpsServer leader;

    @BeforeAll
    static void create() throws Exception {
        openSsl = OpenSsl.in(directory.resolve("clients"));
        openSsl.authority("server");
        nodes = TestAuthority.create(directory.resolve("nodes"));
    }

    @AfterEach
    void stop() {
        leader.stop(0);
        threads.shutdownNow();
    }

    private static NodeTls tls(Optional<LiveCertificates> forNodes) {
        Map<String, String> settings = Map.of(
                "mq.tls.certificate", openSsl.file("server.pem").toString(),
                "mq.tls.key", openSsl.file("server.key").toString());
        return NodeTls.from(
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))), forNodes);
    }

    private void lead(String host, Optional<LiveCertificates> shownToNodes) throws IOException {
        ServerTls server = tls(shownToNodes).server().orElseThrow();
        leader = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.setHttpsConfigurator(new HttpsConfigurator(server.context()) {
            @Override
            public void configure(HttpsParameters parameters) {
                parameters.setSSLParameters(server.parameters());
            }
        });
        leader.setExecutor(threads);
        leader.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        leader.start();
        String http = host + ":" + leader.getAddress().getPort();
        leadership.update(false, Optional.of(new NodeAddresses("n1", "", http, true, "")));
    }

    private CompletableFuture<HttpForwarder.LeaderResponse> ask() {
        HttpForwarder requests = new HttpForwarder(
                List.of(leadership),
                "n7",
                new ForwardingCounters(),
                tls(nodes.certificates()).dialing(),
                Duration.ofSeconds(TIMEOUT_SECONDS),
                threads);
        return requests.send(new HttpForwarder.Request("POST", "/", Map.of(), new byte[0]), leadership, call -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void leaderIsVerifiedWithTheClusterCa(String host) throws Exception {
        lead(host, nodes.certificates());

        assertThat(ask().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).status()).isEqualTo(204);
    }

    @Test
    void leaderWithoutNodeCertificateIsRejected() throws Exception {
        lead("localhost", Optional.empty());

        assertThat(ask())
                .failsWithin(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NOT_LEADER));
    }
}
