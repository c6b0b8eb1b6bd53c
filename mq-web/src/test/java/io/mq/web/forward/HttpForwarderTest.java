package io.mq.web.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.web.forward.HttpForwarder.LeaderResponse;
import io.mq.web.forward.HttpForwarder.Request;
import io.mq.web.response.BodySources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests forwarding against a stub leader, an HTTP server that records the request. */
class HttpForwarderTest {

    private static final int TIMEOUT_SECONDS = 30;
    private static final byte[] NO_BODY = {};

    private final KnownLeadership leadership = new KnownLeadership();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ForwardingCounters metrics = new ForwardingCounters();
    private final HttpForwarder requests = new HttpForwarder(
            List.of(leadership), "n7", metrics, Optional.empty(), Duration.ofSeconds(TIMEOUT_SECONDS), threads);
    private final CompletableFuture<RecordedHttpRequest> recorded = new CompletableFuture<>();
    private final CountDownLatch mayRespond = new CountDownLatch(1);
    private HttpServer leader;

    private record RecordedHttpRequest(String method, URI uri, Map<String, List<String>> headers, String body) {}

    @BeforeEach
    void startLeader() throws IOException {
        leader = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.setExecutor(threads);
        leader.createContext("/", this::answer);
        leader.createContext("/late", exchange -> {
            recordRequest(exchange);
            awaitMayRespond();
            exchange.close();
        });
        leader.start();
        leads(leader.getAddress());
    }

    private void leads(InetSocketAddress http) {
        leadership.update(false, Optional.of(new NodeAddresses("n1", "", "127.0.0.1:" + http.getPort())));
    }

    private void answer(HttpExchange exchange) throws IOException {
        recordRequest(exchange);
        exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
        exchange.getResponseHeaders().add("Retry-After", "3");
        exchange.getResponseHeaders().add("Mq-Key", "a");
        byte[] body = "{\"reason\":\"X\"}".getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(418, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private void recordRequest(HttpExchange exchange) throws IOException {
        recorded.complete(new RecordedHttpRequest(
                exchange.getRequestMethod(),
                exchange.getRequestURI(),
                Map.copyOf(exchange.getRequestHeaders()),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
    }

    private void awaitMayRespond() {
        try {
            mayRespond.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @AfterEach
    void stop() {
        mayRespond.countDown();
        leader.stop(0);
        threads.shutdownNow();
    }

    private static <T> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static Request get(String target) {
        return new Request("GET", target, Map.of(), NO_BODY);
    }

    private static void assertRefused(Reason reason, String part, ThrowingCallable call) {
        assertThatThrownBy(call).cause().isInstanceOfSatisfying(BrokerException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e).hasMessageContaining(part);
        });
    }

    @Test
    void drainEndsLongPollsButNotWrites() throws Exception {
        var fetch = requests.send(get("/late"), leadership, call -> {});
        var receive =
                requests.send(new Request("POST", "/late/groups/g/receive", Map.of(), NO_BODY), leadership, call -> {});

        requests.drain();

        assertRefused(Reason.SHUTTING_DOWN, "another node", () -> get(fetch));
        assertRefused(Reason.OUTCOME_UNKNOWN, "n1", () -> get(receive));
        assertRefused(
                Reason.SHUTTING_DOWN, "another node", () -> get(requests.send(get("/late"), leadership, call -> {})));
        LeaderResponse write = get(
                requests.send(new Request("POST", "/groups/receive/seek", Map.of(), NO_BODY), leadership, call -> {}));
        write.body().close();
        assertThat(write.status()).isEqualTo(418);
    }

    @Test
    void requestIsForwardedUnchanged() throws Exception {
        Request request = new Request(
                "PATCH",
                "/api/v1/topics/a%2Fb?x=%20y&z",
                Map.of("Accept", List.of("a/b"), "content-type", List.of("application/json")),
                "{}".getBytes(StandardCharsets.UTF_8));

        get(requests.send(request, leadership, call -> {})).body().close();

        RecordedHttpRequest there = get(recorded);
        assertThat(there.method()).isEqualTo("PATCH");
        assertThat(there.uri()).hasToString("/api/v1/topics/a%2Fb?x=%20y&z");
        assertThat(there.body()).isEqualTo("{}");
        assertThat(there.headers())
                .contains(
                        entry("Accept", List.of("a/b")),
                        entry("Content-type", List.of("application/json")),
                        entry("Mq-forwarded-by", List.of("n7")));
    }

    @Test
    void responseIsRelayedUnchanged() throws Exception {
        LeaderResponse answer = get(requests.send(get("/x"), leadership, call -> {}));

        assertThat(answer.status()).isEqualTo(418);
        assertThat(BodySources.text(answer.body())).isEqualTo("{\"reason\":\"X\"}");
        assertThat(answer.headers())
                .hasEntrySatisfying("retry-after", values -> assertThat(values).containsExactly("3"));
        assertThat(answer.headers())
                .containsEntry("content-type", List.of("application/problem+json"))
                .containsEntry("mq-key", List.of("a"))
                .doesNotContainKeys("content-length", "transfer-encoding", "connection");
    }

    @Test
    void forwardedRequestsAreCounted() throws Exception {
        get(requests.send(new Request("POST", "/x", Map.of(), new byte[100]), leadership, call -> {}))
                .body()
                .close();

        assertThat(metrics.calls()).isEqualTo(1);
        assertThat(metrics.bytes()).isEqualTo(100 + "{\"reason\":\"X\"}".length());
    }

    @Test
    void hopByHopHeadersAreNotForwarded() throws Exception {
        get(requests.send(
                        new Request(
                                "GET",
                                "/x",
                                Map.of(
                                        "Host", List.of("elsewhere"),
                                        "Connection", List.of("keep-alive, X-Mine"),
                                        "X-Mine", List.of("1"),
                                        "X-Other", List.of("2")),
                                NO_BODY),
                        leadership,
                        call -> {}))
                .body()
                .close();

        assertThat(get(recorded).headers())
                .doesNotContainKey("X-mine")
                .containsEntry("X-other", List.of("2"))
                .containsEntry(
                        "Host", List.of("127.0.0.1:" + leader.getAddress().getPort()));
    }

    @Test
    void requestIsNotForwardedTwice() {
        Request request = new Request("GET", "/x", Map.of("mq-forwarded-by", List.of("n3")), NO_BODY);

        assertRefused(Reason.NOT_LEADER, "'n3'", () -> get(requests.send(request, leadership, call -> {})));
        assertThat(recorded).isNotDone();
    }

    @Test
    void rejectsRequestWhenThereIsNoLeader() {
        leadership.update(false, Optional.empty());

        assertRefused(Reason.NOT_LEADER, "no leader", () -> get(requests.send(get("/x"), leadership, call -> {})));
    }

    @Test
    void errorNamesUnreachableLeader() {
        leader.stop(0);

        assertRefused(
                Reason.NOT_LEADER,
                "'n1'",
                () -> get(requests.send(new Request("POST", "/x", Map.of(), new byte[] {1}), leadership, call -> {})));
    }

    @Test
    void requestsToAFormerLeaderAreCancelled() throws Exception {
        CompletableFuture<LeaderResponse> read = requests.send(get("/late"), leadership, call -> {});
        CompletableFuture<LeaderResponse> write =
                requests.send(new Request("PUT", "/late", Map.of(), new byte[] {1}), leadership, call -> {});
        get(recorded);

        leadership.update(false, Optional.empty());

        assertRefused(Reason.NOT_LEADER, "no longer the leader", () -> get(read));
        assertRefused(Reason.OUTCOME_UNKNOWN, "not known", () -> get(write));
    }

    @Test
    void requestsAboveTheLimitAreRejectedUntilOthersEnd() throws Exception {
        List<CompletableFuture<LeaderResponse>> open = new CopyOnWriteArrayList<>();
        CompletableFuture<LeaderResponse> refused = requests.send(get("/late"), leadership, call -> {});
        while (!refused.isCompletedExceptionally()) {
            open.add(refused);
            refused = requests.send(get("/late"), leadership, call -> {});
        }
        CompletableFuture<LeaderResponse> last = refused;
        assertRefused(Reason.BROKER_BUSY, "waiting for the leader", () -> get(last));

        leadership.update(false, Optional.empty());
        open.forEach(request -> assertThatThrownBy(() -> get(request)).isNotNull());
        leads(leader.getAddress());

        assertThat(get(requests.send(get("/x"), leadership, call -> {})).status())
                .isEqualTo(418);
    }

    private RecordedHttpRequest forwardSignedIn() throws Exception {
        Map<String, List<String>> headers = Map.of("authorization", List.of("Bearer t"), "mq-caller", List.of("c"));
        get(requests.send(new Request("GET", "/api/v1/topics", headers, NO_BODY), leadership, call -> {}))
                .body()
                .close();
        return get(recorded);
    }

    @Test
    void leaderInTheLauncherGetsTheCallersIdentityButNoCredentials() throws Exception {
        assertThat(forwardSignedIn().headers()).containsKey("Mq-caller").doesNotContainKey("Authorization");
    }

    @Test
    void leaderOnAStockServerGetsTheCredentialsUnderItsContextRoot() throws Exception {
        String url = "http://127.0.0.1:" + leader.getAddress().getPort() + "/a/mq";
        leadership.update(false, Optional.of(new NodeAddresses("n1", "", url, true, "")));

        RecordedHttpRequest there = forwardSignedIn();

        assertThat(there.uri()).hasToString("/a/mq/api/v1/topics");
        assertThat(there.headers()).containsKey("Authorization").doesNotContainKey("Mq-caller");
    }
}
