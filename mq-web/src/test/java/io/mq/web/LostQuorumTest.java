package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.web.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostQuorumTest {

    /** There are more of these than the fixture has worker threads. */
    private static final List<String> CONSISTENT_READS = List.of(
            "topics",
            "topics/t",
            "groups",
            "groups/g",
            "groups/g/offsets?topic=t",
            "dead-letters",
            "access/users",
            "access/rules",
            "access/quotas",
            "access/tokens",
            "access/why?operation=publish&resource=topic:t");

    private final ExecutorService clients = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        clients.shutdownNow();
    }

    @Test
    void consistentReadsWaitWithoutThreadsAndThenFail(@TempDir Path directory) throws Exception {
        try (WebFixture node = new WebFixture(directory, Leadership.ALONE)) {
            assertThat(get(node, "topics").status()).isEqualTo(200);
            CompletableFuture<Void> quorum = node.loseQuorum();

            List<Future<Answer>> answers = CONSISTENT_READS.stream()
                    .map(path -> clients.submit(() -> get(node, path)))
                    .toList();

            // If a waiting read held a thread, the last reads could start only after the first ones had timed out.
            await().atMost(Duration.ofMinutes(1)).until(() -> quorum.getNumberOfDependents() == answers.size());
            assertThat(answers).noneMatch(Future::isDone);
            for (Future<Answer> answer : answers) {
                assertThat(answer.get().status()).isEqualTo(503);
                assertThat(answer.get().body()).contains("NOT_LEADER");
            }
        }
    }

    private static Answer get(WebFixture node, String path) throws IOException {
        return new RawHttp(node.address()).send("GET", "/api/v1/" + path, new byte[0]);
    }
}
