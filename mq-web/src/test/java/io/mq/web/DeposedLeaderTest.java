package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.Router;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.Leadership;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that believes that it leads but cannot pass a barrier, as after a long pause. */
class DeposedLeaderTest {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void refusalsAreFinalOnlyAfterABarrier(@TempDir Path directory) throws Exception {
        KnownLeadership leadership = new KnownLeadership();
        leadership.update(true, Optional.empty());
        try (WebFixture node = new WebFixture(directory, leadership, "optional")) {
            assertThat(statuses(node)).containsExactly(401, 404, 404, 401);

            node.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
            assertThat(statuses(node)).containsExactly(503, 503, 503, 200);
        }
    }

    @Test
    void refusalsWaitForTheBarrierWithoutAThread(@TempDir Path directory) throws Exception {
        try (WebFixture node = new WebFixture(directory, Leadership.ALONE)) {
            // On a busy machine, the barrier may time out before all requests have arrived.
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertRefusalsShareABarrier(node));
        }
    }

    private void assertRefusalsShareABarrier(WebFixture node) {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        List<HttpRequest> requests = List.of(
                request(node, "topics/t").DELETE().build(),
                request(node, "topics/t/groups/g/receive")
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build());
        // More requests than the node has worker threads.
        int count = 10;
        AtomicInteger refused = new AtomicInteger();
        node.beforeResponse = path -> {
            if (refused.incrementAndGet() == count) {
                barrier.complete(null);
            }
        };
        node.broker().refusals().deferUntil(barrier);

        var responses = IntStream.range(0, count)
                .mapToObj(i -> client.sendAsync(requests.get(i % 2), HttpResponse.BodyHandlers.ofString()))
                .toList();

        assertThat(responses).allSatisfy(response -> {
            assertThat(response.join().body()).contains("TOPIC_NOT_FOUND");
            assertThat(response.join().statusCode()).isEqualTo(404);
        });
    }

    private List<Integer> statuses(WebFixture node) throws Exception {
        return List.of(
                status(request(node, "access/me").header("Authorization", "Bearer mq_new")),
                status(request(node, "topics/t/messages")
                        .header("Content-Type", "application/octet-stream")
                        .POST(HttpRequest.BodyPublishers.ofString("m"))),
                status(request(node, "topics/t").DELETE()),
                status(request(node, "health").header("Authorization", "Bearer mq_new")));
    }

    private static HttpRequest.Builder request(WebFixture node, String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + node.address().getPort() + "/api/v1/" + path));
    }

    private int status(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
