package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublishShortcutTest {

    private static final String MESSAGES = "/api/v1/topics/t/messages";
    private static final String JSON = "Content-Type: application/json";

    /** Has no effect, except that the request goes to the container. */
    private static final String DETOUR = "Content-Encoding: identity";

    private final AtomicInteger servedByJaxRs = new AtomicInteger();

    @TempDir
    private Path directory;

    private WebFixture node;
    private RawHttp http;

    private void start(String signIn) throws IOException {
        node = new WebFixture(directory, Leadership.ALONE, signIn);
        http = new RawHttp(node.address());
        http.send("POST", "/api/v1/topics", "{\"name\": \"t\"}".getBytes(UTF_8), JSON);
        node.beforeResponse = path -> servedByJaxRs.incrementAndGet();
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void responsesEqualThoseOfTheResource() throws IOException {
        start("off");

        assertSame(201, MESSAGES + "?key=k-1", "a=b+c", "Content-Type: application/x-www-form-urlencoded");
        assertThat(http.send("GET", "/api/v1/topics/t/partitions/0/messages?encoding=utf8", new byte[0])
                        .body())
                .containsPattern("(\"key\":\"k-1\".*?\"payload\":\"a=b\\+c\".*){2}");
        assertSame(201, MESSAGES, "", "Accept: application/json, text/plain, */*");
        assertSame(201, MESSAGES, "x".repeat(90_000), "Content-Type: text/plain");
        assertSame(201, MESSAGES, "{'payload': 'SGk='}", JSON + "; charset=UTF-8");
        assertSame(201, MESSAGES, "{'payload': '', 'delay': '1h'}", JSON);
        assertSame(201, MESSAGES, "{'payload': '', 'deadLetter': true}", JSON);
        assertSame(400, MESSAGES, "{'päyload': ''}", JSON);
        http.send("POST", MESSAGES, new byte[1], "Idempotency-Key: a");
        assertSame(201, MESSAGES, "", "Idempotency-Key: a");
        assertSame(400, MESSAGES, "", "Idempotency-Key:");
        assertSame(400, MESSAGES, "", JSON);
        assertSame(404, "/api/v1/topics/missing/messages", "{'payload': ''}", JSON);
        assertSame(413, MESSAGES, "x".repeat(100_001), "Accept: */*");
        MemoryAccount journal = node.broker().memory().account(Share.JOURNAL);
        journal.charge(journal.limit());
        assertSame(429, MESSAGES, "{'payload': ''}", JSON);
        journal.release(journal.limit());
    }

    @Test
    void callersMustSignIn() throws IOException {
        start("required");

        assertSame(401, MESSAGES, "{", JSON);
        assertSame(401, MESSAGES, "", "Authorization: Basic eDp5");
    }

    @Test
    void crossSiteRequestsAreRefused() throws IOException {
        start("off");

        for (String header : List.of("origin: http://other.example", "SEC-FETCH-SITE: cross-site")) {
            assertThat(http.send("POST", MESSAGES, new byte[1], header).status())
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n", "Content-Length: 1\r\n\r\nx"})
    void pipelinedRequestsAreAnsweredInOrderAndReleaseTheirMemory(String body) throws IOException {
        start("off");
        String request = "POST " + MESSAGES + " HTTP/1.1\r\nHost: mq\r\n%s\r\n" + body;
        String three =
                request.formatted(DETOUR) + request.formatted("Accept: */*").repeat(2);
        try (Socket client = new Socket()) {
            client.connect(node.address());
            client.setSoTimeout(60_000);
            client.getOutputStream().write((three.repeat(20) + request.formatted("Connection: close")).getBytes(UTF_8));

            String responses = new String(client.getInputStream().readAllBytes(), UTF_8);

            assertThat(responses)
                    .containsSubsequence(IntStream.rangeClosed(0, 60)
                            .mapToObj(i -> "\"offset\":" + i + ",")
                            .toList());
        }
        assertThat(servedByJaxRs).hasValue(20);
        for (Share share : List.of(Share.HTTP_REQUESTS, Share.HTTP_RESPONSES)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.broker().memory().account(share).used() == 0);
        }
    }

    private void assertSame(int status, String target, String body, String header) throws IOException {
        byte[] bytes = body.replace('\'', '"').getBytes(UTF_8);
        servedByJaxRs.set(0);

        RawHttp.Answer direct = http.send("POST", target, bytes, header);

        assertThat(servedByJaxRs).hasValue(0);
        assertThat(direct.status()).as(direct.body()).isEqualTo(status);
        assertThat(masked(direct)).isEqualTo(masked(http.send("POST", target, bytes, header, DETOUR)));
    }

    /** Masks times and offsets. */
    private static String masked(RawHttp.Answer answer) {
        Map<String, String> headers = new TreeMap<>(answer.headers());
        headers.remove("date");
        headers.remove("server");
        return answer.status() + (headers + answer.body()).replaceAll("[0-9.]+", "0");
    }
}
