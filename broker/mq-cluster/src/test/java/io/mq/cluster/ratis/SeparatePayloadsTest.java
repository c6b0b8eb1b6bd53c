package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.abbreviate;
import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests three replicas with entries whose payloads are large enough to be stored outside the Ratis segment files. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class SeparatePayloadsTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final int TEXT_BYTES = 250_000;

    @TempDir
    private Path directory;

    private final List<String> submitted = new ArrayList<>();
    private ReplicaGroup group;

    /** Simulates a node that is about to turn on encryption. */
    private static final class InlinePayloads implements ShardEvents {

        @Override
        public boolean maySeparatePayloads() {
            return false;
        }

        @Override
        public void changed() {
            // The test ignores this event.
        }

        @Override
        public CompletableFuture<LogPosition> fetchSnapshot(String leader, RaftLog.Replica replica) {
            return NONE.fetchSnapshot(leader, replica);
        }
    }

    @BeforeEach
    void startReplicas() throws IOException {
        group = ReplicaGroup.start(directory);
    }

    @AfterEach
    void stopReplicas() {
        group.close();
    }

    private void submit(Replica replica, int count) {
        for (int i = 0; i < count; i++) {
            String text = submitted.size() + "x".repeat(TEXT_BYTES);
            submitted.add(abbreviate(text));
            assertThat(replica.journal().submit(command(text))).succeedsWithin(SOON);
        }
    }

    private void awaitAllApplied() {
        await().atMost(SOON)
                .until(() -> group.running().stream()
                        .allMatch(each -> each.machine().applied().equals(submitted)));
    }

    private List<File> payloadFiles(Replica replica) {
        File[] files = directory
                .resolve(Path.of(replica.id(), "payloads", SingleReplica.SHARD))
                .toFile()
                .listFiles();
        return files == null ? List.of() : Stream.of(files).sorted().toList();
    }

    private long payloadBytes(Replica replica) {
        return payloadFiles(replica).stream().mapToLong(File::length).sum();
    }

    @Test
    void payloadsAreAppliedAfterRestartAndSentToLaggingReplica() throws IOException {
        Replica leader = group.leader();
        Replica away = group.othersThan(leader).get(0);
        Replica other = group.othersThan(leader).get(1);
        group.stop(away);
        submit(leader, 20);
        assertThat(List.of(leader, other)).allSatisfy(each -> {
            assertThat(payloadBytes(each)).isGreaterThan(20L * TEXT_BYTES);
            assertThat(each.logBytes()).isLessThan(10L * TEXT_BYTES);
        });

        group.stop(leader);
        group.stop(other);
        group.start(other.id());
        group.start(away.id());

        awaitAllApplied();
    }

    @Test
    void replicaWithInlinePayloadsCanFollowAndLead() throws IOException {
        Replica leader = group.leader();
        Replica away = group.othersThan(leader).get(0);
        Replica before = group.othersThan(leader).get(1);
        group.stop(before);
        Replica whole = group.start(before.id(), LogPosition.START, new InlinePayloads());
        group.stop(away);
        submit(leader, 2);
        group.stop(leader);
        Replica back = group.start(away.id());
        assertThat(group.leader()).isSameAs(whole);
        submit(whole, 2);
        awaitAllApplied();
        assertThat(payloadFiles(whole)).isEmpty();
        assertThat(payloadBytes(back)).isGreaterThan(4L * TEXT_BYTES);
    }

    @Test
    void payloadsAreDeletedWhenTheirEntriesArePurged() {
        Replica leader = group.leader();
        submit(leader, 150);
        awaitAllApplied();
        for (Replica each : group.running()) {
            LogPosition checkpoint = each.journal().view(applied -> applied).join();
            await().atMost(SOON).until(() -> {
                each.journal().release(checkpoint);
                return payloadBytes(each) <= 100L * TEXT_BYTES;
            });
        }
        submit(leader, 1);
        awaitAllApplied();
    }

    @Test
    void corruptPayloadIsNotApplied() throws IOException {
        Replica leader = group.leader();
        submit(leader, 1);
        awaitAllApplied();
        Replica follower = group.othersThan(leader).get(0);
        group.stop(follower);
        damage(follower);

        Replica damaged = group.start(follower.id());

        await().atMost(SOON).until(() -> !damaged.journal().isHealthy());
        assertThat(damaged.machine().applied()).isEmpty();
        submit(leader, 1);
    }

    @Test
    void leaderWithCorruptPayloadFailsAndNewLeaderSendsIntactCopy() throws IOException {
        Replica leader = group.leader();
        Replica away = group.othersThan(leader).get(0);
        group.stop(away);
        submit(leader, 2);
        damage(leader);

        Replica back = group.start(away.id());

        await().atMost(SOON).until(() -> back.machine().applied().equals(submitted));
        assertThat(leader.journal().isHealthy()).isFalse();
    }

    private void damage(Replica replica) throws IOException {
        Path file = payloadFiles(replica).get(0).toPath();
        byte[] content = Files.readAllBytes(file);
        content[TEXT_BYTES / 2] ^= 1;
        Files.write(file, content);
    }
}
