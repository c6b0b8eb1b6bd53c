package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mq.cli.TestShell;
import io.mq.cli.WithRecordingNode;
import io.mq.cli.shell.StopRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests TLS, authentication and paging in the commands that use REST. */
class RestClientTest extends WithRecordingNode {

    private static TestCertificate certificate;

    private HttpsServer secure;
    private String secureUrl;

    @BeforeAll
    static void makeCertificate(@TempDir Path directory) throws Exception {
        certificate = TestCertificate.create(directory);
    }

    @BeforeEach
    void start() throws IOException {
        Files.copy(certificate.pem(), mq.home().resolve("ca.pem"));
        Files.writeString(mq.home().resolve("password"), "naïve pass \n");
        Files.writeString(mq.home().resolve("token"), "mq_secret\n");
        Files.writeString(mq.home().resolve("two-lines"), "mq_secret\nX-Other: header\n");
        secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(certificate.server()));
        secure.createContext("/", this::respond);
        secure.start();
        secureUrl = "https://127.0.0.1:" + secure.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        secure.stop(0);
    }

    private TestShell.Result describe(String address, String options) {
        return mq.run("cluster describe --url " + address + " " + options);
    }

    @Test
    void retriesWhileTheObjectStoreIsUnavailable() {
        status = 503;
        responder = request -> {
            status = 200;
            return requests.size() == 1 ? "{\"reason\":\"STORE_UNAVAILABLE\"}" : "{\"messages\":[]}";
        };

        mq.run("message search orders").ok();

        assertThat(requests.get(1)).isEqualTo(requests.get(0));
    }

    @Test
    void retriesWhileTheNodeIsBehind() {
        status = 503;
        responder = request -> {
            status = 200;
            return requests.size() == 1 ? "{\"metadata\":{\"replica\":\"behind\"}}" : "{\"messages\":[]}";
        };

        mq.run("message search orders").ok();

        assertThat(requests.get(1)).isEqualTo(requests.get(0));
    }

    private RestClient waitingClient(Duration outageMax, StopRequest stop) {
        Target target = new Target(URI.create(url), Optional.empty(), Optional.empty(), Optional.empty());
        return new RestClient(target, Duration.ofMinutes(1), stop, warning -> {}).waitingThroughOutages(outageMax);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"503 | {\"detail\": \"this node is shutting down\"}", "404 | <html>Not Found</html>"})
    void waitingClientOutlastsRestart(int outageStatus, String outageBody) {
        status = outageStatus;
        responder = request -> {
            status = 200;
            return requests.size() == 1 ? outageBody : "{\"group\": \"g\"}";
        };

        assertThat(waitingClient(Duration.ofMinutes(1), new StopRequest()).find(Route.of("groups", "g")))
                .map(group -> group.text("group"))
                .contains("g");
    }

    @Test
    void waitingClientDoesNotRepeatRefusal() {
        status = 404;
        responder = request -> "{\"detail\": \"no such group\"}";

        assertThat(waitingClient(Duration.ofMinutes(1), new StopRequest()).find(Route.of("groups", "g")))
                .isEmpty();
        assertThat(requests).hasSize(1);
    }

    @Test
    void waitingClientGivesUpAtItsLimitOrWhenStopped() {
        stopNode();
        StopRequest stop = new StopRequest();

        assertThatThrownBy(() -> waitingClient(Duration.ofMillis(1), stop).get(Route.of("groups")))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("is unreachable");
        stop.request();
        assertThatThrownBy(() -> waitingClient(Duration.ofDays(1), stop).get(Route.of("groups")))
                .hasMessage("stopped");
    }

    @Test
    void sendsBasicCredentialsOverTls() {
        describe(secureUrl, "--ca ca.pem --user=zoë --password-file password").ok();

        assertThat(authorizationHeaders)
                .containsExactly("Basic " + Base64.getEncoder().encodeToString("zoë:naïve pass ".getBytes(UTF_8)));
    }

    @Test
    void sendsTokenToLoopbackWithoutTls() {
        describe(url, "--token-file token").ok();

        assertThat(authorizationHeaders).containsExactly("Bearer mq_secret");
    }

    @Test
    void untrustedNodeReceivesNoRequest() {
        assertThat(describe(secureUrl, "--token-file token").failed(1))
                .contains("the TLS connection to " + secureUrl, "--ca");
        assertThat(requests).isEmpty();
    }

    @Test
    void handshakeFailureWithoutACertificateDoesNotBlameTheCa() throws IOException {
        try (ServerSocket starting = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<TestShell.Result> result = CompletableFuture.supplyAsync(
                    () -> describe("https://127.0.0.1:" + starting.getLocalPort(), "--ca ca.pem"));
            try (Socket client = starting.accept()) {
                client.shutdownOutput();

                assertThat(result.join().failed(1)).contains("still starting").doesNotContain("--ca");
            }
        }
    }

    @Test
    void emptyErrorResponseSuggestsThatTheNodeIsStarting() {
        status = 500;
        responder = request -> "";

        assertThat(describe(url, "").failed(1).strip()).endsWith("is still starting or is not an mq node");
    }

    @Test
    void hostNameMismatchSendsNoRequest() {
        assertThat(describe(secureUrl.replace("127.0.0.1", "localhost"), "--ca ca.pem")
                        .failed(1))
                .contains("the TLS connection to ");
        assertThat(requests).isEmpty();
    }

    /**
     * The address 0.0.0.0 stands in for a remote host. The CLI does not treat it as loopback, but a request sent by
     * mistake would still reach only the test's own server.
     */
    @Test
    void secretsAreNotSentToOtherMachinesInPlainText() {
        assertThat(describe(url.replace("127.0.0.1", "0.0.0.0"), "--token-file token")
                        .failed(2))
                .contains("not sent in plain text");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:8080, true",
        "http://127.0.0.1, true",
        "http://[::1]:8080, true",
        "https://mq.example.com, true",
        "http://mq.example.com:8080, false",
        "http://127.0.0.1.example.com, false",
        "http://localhost.example.com, false"
    })
    void onlyTlsAndLoopbackAddressesArePrivate(URI address, boolean isPrivate) {
        assertThat(Target.isPrivate(address)).isEqualTo(isPrivate);
    }

    @ParameterizedTest
    @CsvSource({"n1, http://n1:8080", "n1:81, http://n1:81", "[::1], http://[::1]:8080", "https://n1/, https://n1"})
    void addressMayOmitSchemeAndPort(String typed, URI address) {
        assertThat(Target.address(typed)).isEqualTo(address);
    }

    @Test
    void unauthenticatedErrorNamesTheCredentialOptions() {
        status = 401;

        assertThat(describe(url, "").failed(1)).contains("401", "authenticate with --user or --token-file");
    }

    @ParameterizedTest
    @CsvSource({
        "--token-file two-lines, has no token",
        "--ca token, expected PEM",
        "--user=zoë --token-file token, not both",
        "--user zoë:secret, contain a colon"
    })
    void rejectsInvalidCredentialOptionsWithoutPrintingSecret(String options, String reason) {
        assertThat(describe(secureUrl, options).failed(2)).contains(reason).doesNotContain("secret");
        assertThat(requests).isEmpty();
    }

    @Test
    void listFetchesAllPages() {
        responder = request -> request.endsWith("pageToken=a%2B")
                ? "{\"topics\": [{\"name\": \"b\"}]}"
                : "{\"topics\": [{\"name\": \"a\"}], \"nextPageToken\": \"a+\"}";

        assertThat(mq.run("topic list --names").ok()).isEqualTo("a\nb\n");
    }

    @Test
    void reportsNonHttpResponseInOneLine() throws IOException {
        try (ServerSocket grpc = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> answer = CompletableFuture.runAsync(() -> answerWithBinary(grpc));

            assertThat(describe("127.0.0.1:" + grpc.getLocalPort(), "").failed(1))
                    .contains("sent no valid HTTP response")
                    .hasLineCount(1);
            answer.join();
        }
    }

    private static void answerWithBinary(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getOutputStream().write(new byte[] {0, 0, 18, 4, 0, 0, 0, 0, 0, '\r', '\n'});
            client.getInputStream().read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
