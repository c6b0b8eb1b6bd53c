package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower that lacks entries which it has acknowledged to the current leader. */
@Tag("slow")
class RolledBackFollowerTest {

    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void followerOfAnIdleLeaderCatchesUpFromTheLogOrFromASnapshot() throws IOException {
        try (ReplicaGroup group = ReplicaGroup.start(directory)) {
            Replica follower = group.othersThan(group.leader()).get(0);
            rollBack(group, follower, 3);
            follower = group.start(follower.id());
            group.awaitAgreement("last of 3");

            rollBack(group, follower, 40);
            Replica leader = group.leader();
            LogPosition checkpoint = leader.journal().view(position -> position).join();
            await().atMost(SOON).until(() -> {
                group.running().forEach(each -> each.journal().release(checkpoint));
                return group.leader().division().getRaftLog().getStartIndex() > checkpoint.index() - 30;
            });
            CompletableFuture<RaftLog.Replica> asked = new CompletableFuture<>();
            CompletableFuture<LogPosition> fetched = new CompletableFuture<>();
            group.start(follower.id(), LogPosition.START, new ManualFetch(asked, fetched));
            assertThat(asked).succeedsWithin(SOON);
            asked.join().install(checkpoint, () -> {});
            fetched.complete(checkpoint);
            submit(group, "after");
            group.awaitAgreement("after");
        }
    }

    @Test
    void failedChangeOfThePeerIdCanBeRepeated() throws IOException {
        try (ReplicaGroup group = ReplicaGroup.start(directory)) {
            submit(group, "before");
            group.awaitAgreement("before");
            Replica follower = group.othersThan(group.leader()).get(0);
            String newId = follower.id() + "-new";
            follower.node().suspend();
            Path terms = directory.resolve(follower.id()).resolve("terms-0.properties");
            byte[] intact = Files.readAllBytes(terms);
            Files.writeString(terms, "unreadable");
            assertThatException().isThrownBy(() -> follower.node().resumeAs(newId));
            Files.write(terms, intact);

            follower.node().suspend();
            follower.node().resumeAs(newId);

            await().atMost(SOON)
                    .ignoreExceptionsMatching(ReplicaGroup.REFUSED_CHANGE)
                    .untilAsserted(() -> group.leader()
                            .membership()
                            .add(newId, group.address(follower.id()), Optional.of(follower.id()), 3)
                            .join());
            submit(group, "after");
            group.awaitAgreement("after");
            assertThat(follower.machine().applied()).containsExactly("before", "after");
        }
    }

    /** Lets the follower acknowledge some entries, and leaves it stopped with the files from before them. */
    private void rollBack(ReplicaGroup group, Replica follower, int entries) throws IOException {
        submit(group, "before " + entries);
        group.awaitAgreement("before " + entries);
        PowerCut copy = PowerCut.of(directory.resolve(follower.id()));
        for (int i = 1; i < entries; i++) {
            submit(group, i + "x".repeat(60_000));
        }
        submit(group, "last of " + entries);
        group.awaitAgreement("last of " + entries);
        group.stop(follower);
        copy.restore();
    }

    private static void submit(ReplicaGroup group, String text) {
        assertThat(group.leader().journal().submit(command(text))).succeedsWithin(SOON);
    }
}
