package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.core.tls.OpenSsl;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue receive must not use a delivery attempt after its client has disconnected, but answers a half-close. */
@Tag("slow")
class ClosedLongPollTest {

    private static final String JSON = "Content-Type: application/json";
    private static final String WAIT = "{\"wait\":\"30s\"}";

    private static WebFixture leader;
    private static WebFixture follower;
    private static SocketFactory tls;

    private final String name = "q" + UUID.randomUUID();
    private final String receive = "topics/%s/groups/%s/receive".formatted(name, name);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        OpenSsl openSsl = OpenSsl.in(directory.resolve("tls"));
        openSsl.authority("server");
        tls = BootConnectionsTest.secure(openSsl);
        leader = new WebFixture(
                directory.resolve("leader"),
                Leadership.ALONE,
                Map.of(
                        "mq.access.sign-in",
                        "off",
                        "mq.tls.certificate",
                        openSsl.file("server.pem").toString(),
                        "mq.tls.key",
                        openSsl.file("server.key").toString(),
                        "mq.tls.accept-plain",
                        "true"));
        leader.installTls();
        follower = leader.follower(directory.resolve("follower"));
    }

    @AfterAll
    static void stop() throws IOException {
        follower.close();
        leader.close();
    }

    @BeforeEach
    void createQueue() throws IOException {
        call("POST", "topics", "{\"name\":\"%s\"}".formatted(name));
        call("PUT", "groups/" + name, "{\"ackMode\":\"QUEUE\",\"topics\":[\"%s\"]}".formatted(name));
        awaitPolls(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagePublishedRightAfterTheCloseKeepsItsAttempt(boolean isTls) throws IOException {
        poll(leader, isTls).close();

        publish();

        assertThat(call("POST", receive, WAIT)).contains("\"attempt\":1");
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, HTTP/1.1",
        "false, false, HTTP/1.0",
        "false, true, HTTP/1.1",
        "false, true, HTTP/1.0",
        "true, false, HTTP/1.1"
    })
    void clientThatHalfClosesIsServed(boolean isForwarded, boolean isTls, String version) throws IOException {
        int port = (isForwarded ? follower : leader).address().getPort();

        new HalfClosingClient(isTls ? tls : SocketFactory.getDefault(), port, "", version).check();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void closeOrResetEndsThePollWithoutAMessage(boolean isTls, boolean isReset) throws IOException {
        try (Socket client = poll(leader, isTls)) {
            client.setSoLinger(isReset, 0);
        }

        awaitPolls(0);
    }

    @Test
    void pipelinedRequestAsShortAsATlsAlertIsAnswered() throws IOException {
        try (Socket client = poll(leader, true)) {
            write(client, "GET /api/v1/topics/none HTTP/1.0\r\n\r\n");

            publish();

            assertThat(client.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .startsWith("HTTP/1.1 200")
                    .contains("\"attempt\":1", "}HTTP/1.1 404");
        }
    }

    @Test
    void requestInOnePacketWithATlsHalfCloseIsAnswered() throws IOException {
        AtomicBoolean isNextFlushSkipped = new AtomicBoolean();
        Socket tcp = new Socket(leader.address().getAddress(), leader.address().getPort()) {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new BufferedOutputStream(super.getOutputStream()) {
                    @Override
                    public synchronized void flush() throws IOException {
                        if (!isNextFlushSkipped.getAndSet(false)) {
                            super.flush();
                        }
                    }
                };
            }
        };
        try (var client = (SSLSocket) ((SSLSocketFactory) tls).createSocket(tcp, "localhost", tcp.getPort(), true)) {
            client.startHandshake();
            isNextFlushSkipped.set(true);
            write(client, "GET /api/v1/topics/none HTTP/1.0\r\n\r\n");

            client.shutdownOutput();

            assertThat(client.getInputStream().readAllBytes()).asString(UTF_8).contains("TOPIC_NOT_FOUND");
        }
    }

    @Test
    void closeAtAFollowerEndsThePollAtTheLeader() throws IOException {
        poll(follower, false).close();

        awaitPolls(0);
        publish();

        assertThat(call("POST", receive, WAIT)).contains("\"attempt\":1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pipelinedRequestIsNotTakenForAClose(boolean isTls) throws IOException {
        try (Socket client = poll(leader, isTls)) {
            write(
                    client,
                    "GET /api/v1/topics/none HTTP/1.1\r\nHost: localhost\r\nAccept: */*\r\nConnection: close\r\n\r\n");

            publish();

            assertThat(client.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .contains("\"attempt\":1", "TOPIC_NOT_FOUND");
        }
    }

    private Socket poll(WebFixture node, boolean isTls) throws IOException {
        Socket client = (isTls ? tls : SocketFactory.getDefault())
                .createSocket(node.address().getAddress(), node.address().getPort());
        client.setTcpNoDelay(true);
        client.setSoTimeout(60_000);
        write(
                client,
                "POST /api/v1/%s HTTP/1.1\r\nHost: localhost\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(receive, JSON, WAIT.length(), WAIT));
        awaitPolls(1);
        return client;
    }

    /** Gives up before a poll would end by itself. */
    private static void awaitPolls(int count) {
        await().atMost(Duration.ofSeconds(25))
                .until(() -> leader.broker().status().subscriptions() == count);
    }

    private static void write(Socket client, String request) throws IOException {
        client.getOutputStream().write(request.getBytes(UTF_8));
    }

    private void publish() throws IOException {
        call("POST", "topics/" + name + "/messages", "{\"payload\":\"SGk=\"}");
    }

    private static String call(String method, String path, String body) throws IOException {
        RawHttp.Answer answer =
                new RawHttp(leader.address()).send(method, "/api/v1/" + path, body.getBytes(UTF_8), JSON);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 201);
        return answer.body();
    }
}
