package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.error.Deadlines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a replica whose disk fills up while committed entries wait to be applied. */
@Tag("slow")
class FailedApplyTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    @Test
    void reopenedLogAppliesTheRemainingEntries() throws IOException {
        try (ReplicaGroup group = start()) {
            Replica replica = group.leader();

            assertCompletesAfterAFailedWrite(replica, replica.shard()::reopen);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(replica.machine().applied()).startsWith("first", "second"));
        }
    }

    @Test
    void nodeCloses() throws IOException {
        try (ReplicaGroup group = start()) {
            Replica replica = group.leader();

            assertCompletesAfterAFailedWrite(replica, replica.node()::close);
        }
    }

    /** A node whose disk is full suspends the log at once, and reopens it only later. */
    @Test
    void logIsSuspended() throws IOException {
        try (ReplicaGroup group = start()) {
            Replica replica = group.leader();

            assertCompletesAfterAFailedWrite(replica, replica.shard()::suspend);
        }
    }

    /** Suspending does not wait for a division that is already closing, so the apply thread fails afterwards. */
    @Test
    void closeThatRatisBeganEndsOnceTheLogIsSuspended() throws IOException {
        try (ReplicaGroup group = start()) {
            Replica replica = group.leader();

            assertCompletesAfterAFailedWrite(replica, replica.division()::close, replica.shard()::suspend);
        }
    }

    @Test
    void repeatedClosesShareOneWatchingThread() throws IOException {
        try (ReplicaGroup group = start()) {
            Replica replica = group.leader();

            assertCompletesAfterAFailedWrite(replica, replica.division()::close, () -> {
                for (int i = 0; i < 5; i++) {
                    replica.shard().suspend();
                }
                await().atMost(SOON).until(FailedApplyTest::countWatchingThreads, count -> count == 1);
            });
        }
    }

    private static long countWatchingThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("mq-apply-check"))
                .count();
    }

    /** With forwarding, the apply thread calls the commit listeners. */
    private ReplicaGroup start() throws IOException {
        return ReplicaGroup.startForwarding(directory, ReplicaGroup.CONFIG, ReplicaGroup.ELECTION_TIMEOUT);
    }

    private static void assertCompletesAfterAFailedWrite(Replica leader, Deadlines.Task closing) throws IOException {
        assertCompletesAfterAFailedWrite(leader, closing, () -> {});
    }

    /** Lets the apply thread find the log closed only when {@code closing} already waits for that thread. */
    private static void assertCompletesAfterAFailedWrite(
            Replica leader, Deadlines.Task closing, Deadlines.Task whileClosing) throws IOException {
        leader.awaitQuiet();
        RaftLog log = leader.division().getRaftLog();
        CompletableFuture<Void> mayApply = new CompletableFuture<>();
        leader.node().log(SingleReplica.SHARD).stateMachine().addCommitListener(mayApply::join);
        FutureTask<Void> closed = new FutureTask<>(() -> {
            closing.run();
            return null;
        });
        try {
            for (String text : List.of("first", "second")) {
                long committed = log.getLastCommittedIndex();
                var _ = leader.journal().submit(command(text));
                await().atMost(SOON).until(() -> log.getLastCommittedIndex() > committed);
            }
            leader.gate().refuseNextWrite();
            var _ = leader.journal().submit(command("unwritten"));
            await().atMost(SOON).until(() -> !log.isOpened());

            new Thread(closed).start();
            await().atMost(SOON).until(FailedApplyTest::isApplyThreadAwaited);
            whileClosing.run();
        } finally {
            mayApply.complete(null);
        }
        assertThat(closed).succeedsWithin(SOON);
    }

    private static boolean isApplyThreadAwaited() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
    }
}
