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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostQuorumTest {

    /**
     * The documented limit on reads that wait for the node to catch up. It far exceeds the number of worker threads.
     */
    private static final int WAITING_MAX = 512;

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
    void consistentReadsWaitWithoutThreadsUpToALimit(@TempDir Path directory) throws Exception {
        try (WebFixture node = new WebFixture(directory, Leadership.ALONE)) {
            assertThat(get(node, "topics").status()).isEqualTo(200);
            CompletableFuture<Boolean> quorum = node.loseQuorum();

            List<Future<Answer>> answers = IntStream.range(0, WAITING_MAX)
                    .mapToObj(i -> CONSISTENT_READS.get(i % CONSISTENT_READS.size()))
                    .map(path -> clients.submit(() -> get(node, path)))
                    .toList();

            await().atMost(Duration.ofMinutes(1)).until(() -> quorum.getNumberOfDependents() == answers.size());
            assertThat(get(node, "node").status()).isEqualTo(200);
            assertThat(get(node, "topics").body()).contains("http-consistent-reads");
            assertThat(quorum.getNumberOfDependents())
                    .as("barriers requested, after one read was refused")
                    .isEqualTo(WAITING_MAX);

            quorum.complete(false);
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
