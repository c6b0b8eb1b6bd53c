package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a leader that cannot read an old segment which a new replica needs. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class UnreadableSegmentTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** More than Ratis caches when it opens a log. */
    private static final int SEGMENTS = 10;

    private final ManualFetch fetch = new ManualFetch(new CompletableFuture<>(), new CompletableFuture<>());
    private ReplicaGroup group;
    private Replica leader;
    private Path segment;

    @BeforeEach
    void damageTheOldestSegment(@TempDir Path directory) throws IOException {
        group = ReplicaGroup.empty(directory);
        leader = group.form("damaged", LogPosition.START);
        // Each term begins a segment.
        for (int i = 0; i < SEGMENTS; i++) {
            assertThat(group.leader().journal().submit(command("entry " + i))).succeedsWithin(SOON);
            leader.shard().reopen();
            leader.membership().startElection(leader.id());
        }
        assertThat(group.leader().journal().submit(command("last"))).succeedsWithin(SOON);
        segment = new LogFiles(new NioDisk())
                .segments(leader.node().directory(SingleReplica.SHARD).resolve("current"))
                .get(0)
                .file();
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes);
    }

    @AfterEach
    void stopReplicas() {
        fetch.fetched().cancel(false);
        group.close();
    }

    /** Repeats the request until the condition holds, because the leader gives up on a replica that makes no progress. */
    private void addReplicaUntil(BooleanSupplier condition) throws IOException {
        group.start("new", LogPosition.START, fetch).shard().createEmpty();
        await().atMost(SOON).until(() -> {
            var _ = leader.membership().add("new", group.address("new"), Optional.empty(), 2);
            return condition.getAsBoolean();
        });
    }

    @Test
    void followerFetchesASnapshotIfACheckpointCoversTheSegment() throws IOException {
        LogPosition checkpoint = leader.journal().view(position -> position).join();
        leader.node().log(SingleReplica.SHARD).stateMachine().checkpoint().advance(checkpoint);

        addReplicaUntil(fetch.asked()::isDone);

        await().atMost(SOON).until(() -> Files.notExists(segment));
        assertThat(leader.journal().isHealthy()).isTrue();
    }

    @Test
    void leaderFailsIfNoCheckpointCoversTheSegment() throws IOException {
        addReplicaUntil(() -> !leader.journal().isHealthy());

        assertThat(segment).exists();
    }
}
