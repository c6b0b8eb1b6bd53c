package io.mq.web;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clients that stop reading or sending, with more clients than the server has threads. */
class SlowClientsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A message size that exceeds the kernel's send buffer. */
    private static final int LARGE = 6 << 20;

    private static final long HEAP_BYTES = 128 << 20;

    private static final String MESSAGES = "/api/v1/topics/t/messages";
    private static final String RECEIVE = "/api/v1/topics/t/groups/g/receive";
    private static final String JSON = "Content-Type: application/json";

    private final List<Socket> clients = new ArrayList<>();
    private WebFixture node;
    private RawHttp http;
    private MemoryAccount requests;
    private MemoryAccount responses;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new WebFixture(
                directory,
                Leadership.ALONE,
                Map.of(
                        "mq.journal.file-bytes", "32MiB",
                        "mq.limits.message-bytes-max", "7MiB",
                        "mq.limits.in-flight-bytes-max", "8MiB"),
                HEAP_BYTES);
        http = new RawHttp(node.address());
        requests = node.broker().memory().account(Share.HTTP_REQUESTS);
        responses = node.broker().memory().account(Share.HTTP_RESPONSES);
        http.send("POST", "/api/v1/topics", "{\"name\": \"t\"}".getBytes(US_ASCII), JSON);
    }

    @AfterEach
    void stop() throws IOException {
        closeClients();
        node.close();
    }

    private void closeClients() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    private Socket open(String request) throws IOException {
        Socket client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(1);
        client.setSoTimeout((int) TIMEOUT.toMillis());
        client.connect(node.address());
        client.getOutputStream().write(request.getBytes(US_ASCII));
        return client;
    }

    private static String request(String line, long length, String body) {
        return "%s HTTP/1.1\r\nHost: mq\r\n%s\r\nContent-Length: %d\r\n\r\n%s".formatted(line, JSON, length, body);
    }

    private void publishLarge() throws IOException {
        assertThat(http.send("POST", MESSAGES, new byte[LARGE]).status()).isEqualTo(201);
    }

    private void assertBystanderIsServed() throws IOException {
        assertThat(http.send("GET", "/api/v1/topics", new byte[0]).status()).isEqualTo(200);
        assertThat(http.send("GET", "/api/v1/health", new byte[0]).status()).isEqualTo(200);
        assertThat(http.send("POST", MESSAGES, new byte[10_000]).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /api/v1/topics/t/partitions/0/messages?offset=0&encoding=utf8",
                "GET /api/v1/topics/t/partitions/0/messages/0",
                "GET " + MESSAGES + "?order=oldest&max=1"
            })
    void clientsThatDoNotReadWaitForMemoryAndAreDisconnected(String line) throws IOException {
        publishLarge();
        for (int i = 0; i < 8; i++) {
            open(request(line, 0, ""));
        }
        await().atMost(TIMEOUT).until(() -> responses.waiting() > 0);

        assertBystanderIsServed();
        assertThat(http.send("GET", "/api/v1/topics/t/partitions/0/messages/1", new byte[0])
                        .body())
                .hasSize(10_000);
        assertThat(responses.used()).isLessThan(2L * LARGE);

        await().atMost(TIMEOUT).until(() -> {
            node.passTenSeconds();
            return responses.waiting() == 0 && responses.used() == 0;
        });
    }

    @Test
    void requestsThatWaitForASlowScrapeHoldNoThread() throws IOException {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<MetricSnapshots> scraped = new CompletableFuture<>();
        node.metrics.register((MultiCollector) () -> {
            started.complete(null);
            return scraped.join();
        });
        try {
            for (int i = 0; i < 8; i++) {
                open(request("GET /metrics", 0, ""));
            }
            started.join();

            assertBystanderIsServed();
        } finally {
            scraped.complete(new MetricSnapshots());
        }
        for (Socket client : clients) {
            assertThat(client.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void pipeliningConnectionsAreServedFairly() throws IOException {
        int pipelined = 200;
        CompletableFuture<Void> allSent = new CompletableFuture<>();
        Queue<String> served = new ConcurrentLinkedQueue<>();
        node.beforeResponse = path -> {
            allSent.join();
            served.add(path);
        };
        for (int i = 0; i < 8; i++) {
            open(request("GET /metrics/topic/t" + i, 0, "").repeat(pipelined));
        }
        allSent.complete(null);
        await().atMost(TIMEOUT).until(() -> served.size() >= pipelined);

        // All 8 connections must appear among the first 200 responses. If each of the 4 threads served one whole
        // pipeline at a time, some connections would be missing.
        assertThat(served.stream().limit(pipelined).distinct()).hasSize(8);
    }

    @Test
    void leasedMessagesAreReadOnlyWhenThereIsMemoryForThem() throws IOException {
        publishLarge();
        responses.charge(responses.limit());
        Socket worker = open(request("POST " + RECEIVE, 14, "{\"wait\":\"20s\"}"));
        await().atMost(TIMEOUT).until(() -> responses.waiting() == 1);

        responses.release(responses.limit());

        assertThat(worker.getInputStream().readNBytes(2000))
                .asString(US_ASCII)
                .startsWith("HTTP/1.1 200")
                .contains("\"payload\":\"AAAA");
        closeClients();
        await().atMost(TIMEOUT).until(() -> responses.used() == 0);
    }

    @Test
    void slowUploadsHoldNoThreadAndAreChargedOnlyForReceivedBytes() throws IOException {
        for (int i = 0; i < 100; i++) {
            open(request("POST " + MESSAGES, LARGE, "{\"payload\""));
        }
        await().atMost(TIMEOUT).until(() -> requests.used() == 100 * 4 * 10);

        assertBystanderIsServed();
        publishLarge();

        closeClients();
        await().atMost(TIMEOUT).until(() -> requests.used() == 0);
    }

    @Test
    void uploadThatStallsIsDisconnectedWhenAnotherNeedsItsMemory() throws IOException {
        // The test must wait until the node has read every byte, because closing a socket with unread bytes gives the
        // client a reset instead of end-of-stream. The node charges four bytes of memory per byte read. Once that
        // charge would exceed 7/8 of the memory share, it reserves memory for the whole body. So send just enough to
        // cross that threshold: the reservation then proves that the last byte was read.
        int sent = (int) ((requests.limit() - requests.limit() / 8) / 4) + 1;
        Socket stalled = open(request("POST " + MESSAGES, LARGE, "x".repeat(sent)));
        await().atMost(TIMEOUT).until(() -> requests.used() >= 4L * LARGE);
        open(request("POST " + MESSAGES, LARGE, "x".repeat(150_000)));

        await().atMost(TIMEOUT).until(() -> {
            node.passTenSeconds();
            return requests.used() == 0;
        });
        assertThat(stalled.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void clientThatSendsAHugeBodyBeforeReadingGets413() throws IOException {
        Socket client = open(request("POST " + MESSAGES, 100 << 20, ""));
        byte[] mebibyte = new byte[1 << 20];
        for (int i = 0; i < 100; i++) {
            client.getOutputStream().write(mebibyte);
        }

        assertThat(client.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 413");
        assertThat(requests.used()).isZero();
    }

    @Test
    void connectionIsClosedIfABodyIsTooLargeToDiscard() throws IOException {
        Socket client = open(request("POST " + MESSAGES, Integer.MAX_VALUE, ""));

        client.getOutputStream().write(new byte[(64 << 20) + 1]);

        assertThat(client.getInputStream().readAllBytes())
                .asString(US_ASCII)
                .startsWith("HTTP/1.1 413")
                .contains("Connection: close");
    }

    @Test
    void largeHeadersOfOpenRequestsAreLimited() throws IOException {
        int headerBytes = 200_000;
        String head =
                "POST %s HTTP/1.1\r\nHost: mq\r\nX-Large: %s\r\nContent-Length: 10\r\nExpect: 100-continue\r\n\r\n"
                        .formatted(MESSAGES, "x".repeat(headerBytes));
        long fitting = HEAP_BYTES / 16 / 4 * 3 / (headerBytes + 100);
        for (int i = 0; i < fitting; i++) {
            assertThat(open(head).getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 100");
        }

        assertThat(open(head).getInputStream().readAllBytes())
                .asString(US_ASCII)
                .contains("HTTP/1.1 429")
                .contains("'http-headers'");
        assertBystanderIsServed();

        closeClients();
        await().atMost(TIMEOUT)
                .until(
                        () -> http.send("GET", "/api/v1/topics", new byte[0], "X-Large: " + "x".repeat(headerBytes))
                                .status(),
                        status -> status == 200);
    }

    @Test
    void clientThatNeverReadsHeadResponsesIsDisconnected() throws IOException {
        byte[] requests =
                "HEAD /api/v1/topics HTTP/1.1\r\nHost: mq\r\n\r\n".repeat(100).getBytes(US_ASCII);
        OutputStream client = open("").getOutputStream();

        assertThatIOException().isThrownBy(() -> {
            while (true) {
                client.write(requests);
            }
        });
        assertBystanderIsServed();
    }

    @Test
    void abandonedLongPollCountsTowardsLimitUntilBrokerResponds() throws IOException {
        String poll = "/api/v1/topics/t/partitions/0/messages?offset=0&wait=";
        while (!http.send("GET", poll + "1ms", new byte[0]).body().contains("'http-long-polls'")) {
            for (int i = 0; i < 50; i++) {
                open(request("GET " + poll + "30s", 0, ""));
            }
        }

        closeClients();
        node.passTenSeconds();
        assertThat(http.send("GET", poll + "1ms", new byte[0]).status()).isEqualTo(429);

        assertBystanderIsServed();
        await().atMost(TIMEOUT)
                .until(() -> http.send("GET", poll + "1ms", new byte[0]).status() == 200);
    }

    @Test
    void expectHeaderGets100Continue() throws IOException {
        Socket client = open("POST %s HTTP/1.1\r\nHost: mq\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n"
                .formatted(MESSAGES));
        assertThat(client.getInputStream().readNBytes(25))
                .asString(US_ASCII)
                .isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");

        client.getOutputStream().write("abc".getBytes(US_ASCII));

        assertThat(client.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 201");
        assertThat(http.send("GET", "/api/v1/topics/t/partitions/0/messages/0", new byte[0])
                        .body())
                .isEqualTo("abc");
    }
}
