package io.mq.web.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.web.RawHttp;
import io.mq.web.RawHttp.Answer;
import io.mq.web.WebFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LeaderWaitTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPICS = "/api/v1/topics";

    /** Exceeds the number of worker threads in the fixture. */
    private static final int CLIENTS = 6;

    private final KnownLeadership leadership = new KnownLeadership();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private WebFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new WebFixture(directory, leadership);
    }

    @AfterEach
    void stop() throws IOException {
        clients.shutdownNow();
        node.close();
    }

    @Test
    void requestsWaitWithoutThreadsAndAreServedHereIfThisNodeIsElected() throws Exception {
        List<Future<Answer>> answers = startWaitingRequests();
        assertThat(get("/api/v1/node").status()).isEqualTo(200);
        assertThat(get("/metrics").status()).isEqualTo(200);

        leadership.update(true, Optional.empty());

        assertCreated(answers, node);
    }

    @Test
    void waitingRequestsAreForwardedToTheNewLeader(@TempDir Path directory) throws Exception {
        try (WebFixture leader = new WebFixture(directory, Leadership.ALONE)) {
            List<Future<Answer>> answers = startWaitingRequests();

            String address = "127.0.0.1:" + leader.address().getPort();
            leadership.update(false, Optional.of(new NodeAddresses("n1", "", address)));

            assertCreated(answers, leader);
        }
    }

    @Test
    void forwardedRequestWaitsUntilThisNodeLeads() throws Exception {
        Future<Answer> answer = clients.submit(() -> get(TOPICS, HttpForwarder.FORWARDED_BY + ": n2"));
        await().atMost(TIMEOUT).until(() -> node.leaderWait().waitingCount() == 1);

        leadership.update(true, Optional.empty());

        assertThat(answer.get().status()).isEqualTo(200);
    }

    @Test
    void requestAboveTheLimitIsRejectedWithoutWaiting() throws IOException {
        for (int i = 0; i < HttpForwarder.REQUESTS_MAX; i++) {
            assertThat(node.leaderWait().await(TOPICS)).isNotDone();
        }

        assertThat(get(TOPICS).body()).contains("NOT_LEADER");
    }

    @Test
    void waitEndsAtTheTimeout() {
        LeaderWait wait = new LeaderWait(node.broker(), Duration.ofMillis(1));

        assertThat(wait.await(TOPICS)).succeedsWithin(TIMEOUT);
        assertThat(wait.waitingCount()).isZero();
    }

    private List<Future<Answer>> startWaitingRequests() {
        List<Future<Answer>> answers = IntStream.range(0, CLIENTS)
                .mapToObj(i -> clients.submit(() -> createTopic(i)))
                .toList();
        await().atMost(TIMEOUT)
                .until(() -> node.leaderWait().waitingCount() == CLIENTS
                        || answers.stream().anyMatch(Future::isDone));
        assertThat(answers).noneMatch(Future::isDone);
        return answers;
    }

    /** Creates a topic. The JSON is padded with spaces, so that some bodies need more than one socket read. */
    private Answer createTopic(int number) throws IOException {
        String body = "{" + " ".repeat(number * 30_000) + "\"name\":\"t" + number + "\"}";
        return new RawHttp(node.address())
                .send("POST", TOPICS, body.getBytes(StandardCharsets.UTF_8), "Content-Type: application/json");
    }

    private static void assertCreated(List<Future<Answer>> answers, WebFixture server) throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            Answer answer = answers.get(i).get();
            assertThat(answer.status()).as(answer.body()).isEqualTo(201);
            assertThat(server.broker().knowsTopics(List.of("t" + i))).isTrue();
        }
    }

    private Answer get(String path, String... headers) throws IOException {
        return new RawHttp(node.address()).send("GET", path, new byte[0], headers);
    }
}
