package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests a cluster that grows from a standalone node. The Raft log starts at that node's checkpoint, and other nodes
 * fetch the checkpoint before they join.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class GrowingGroupTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    /** The position that the standalone node had applied before it formed the cluster. */
    private static final LogPosition BEFORE = LogPosition.of(1000);

    @TempDir
    private Path directory;

    private ReplicaGroup group;
    private Replica first;

    /** Simulates a snapshot fetch by installing the first replica's checkpoint. */
    private static final class Fetching implements ShardEvents {

        private final List<String> senders = new CopyOnWriteArrayList<>();
        private final AtomicInteger failures = new AtomicInteger();
        private volatile Duration fetchDuration = Duration.ZERO;

        @Override
        public void changed() {
            // The test ignores this event.
        }

        @Override
        public CompletableFuture<LogPosition> fetchSnapshot(String leader, RaftLog.Replica replica) {
            senders.add(leader);
            if (failures.getAndDecrement() > 0) {
                return CompletableFuture.failedFuture(new IOException("cut off"));
            }
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return replica.install(BEFORE, () -> {});
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    CompletableFuture.delayedExecutor(fetchDuration.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    @BeforeEach
    void formGroup() throws IOException {
        group = ReplicaGroup.empty(directory);
        first = group.form("a", BEFORE);
        submit(group.leader(), "one");
    }

    @AfterEach
    void stopReplicas() {
        group.close();
    }

    private static void submit(Replica replica, String text) {
        assertThat(replica.journal().submit(command(text))).succeedsWithin(SOON);
    }

    @Test
    void logOfFormerStandaloneNodeStartsAfterItsCheckpoint() throws IOException {
        assertThat(first.machine().indexes()).hasSize(1).allMatch(index -> index > BEFORE.index());
        group.stop(first);
        Replica again = group.start("a", BEFORE);
        group.awaitAgreement("one");
        submit(group.leader(), "two");
        assertThat(again.machine().applied()).containsExactly("one", "two");
    }

    @Test
    void joiningNodesFetchASnapshotAndBecomeVoters() throws IOException {
        Fetching fetching = new Fetching();
        fetching.failures.set(1);
        Replica second = group.start("b", LogPosition.START, fetching);
        group.join(second);
        assertThat(fetching.senders).hasSize(2).containsOnly("a");
        Replica third = group.start("c", LogPosition.START, new Fetching());
        group.join(third);
        submit(first, "two");
        group.awaitAgreement("two");
        assertThat(group.running()).allSatisfy(each -> {
            assertThat(each.machine().applied()).containsExactly("one", "two");
            assertThat(each.shard().status().voters()).containsExactlyInAnyOrder("a", "b", "c");
        });
        group.stop(first);
        submit(group.leader(), "three");
        group.awaitAgreement("three");
    }

    @Test
    void replicaThatLostItsDataRejoinsWithANewPeerId() throws IOException {
        group.join(group.start("b", LogPosition.START, new Fetching()));
        group.join(group.start("c.1", LogPosition.START, new Fetching()));
        Replica lost = group.running().stream()
                .filter(each -> each.id().equals("c.1"))
                .findFirst()
                .orElseThrow();
        group.stop(lost);
        Replica next = group.start("c.2", LogPosition.START, new Fetching());
        next.shard().createEmpty();
        assertThat(first.membership().add("c.2", next.node().self().getAddress(), Optional.of("c.1"), 3))
                .succeedsWithin(SOON);
        submit(first, "two");
        group.awaitAgreement("two");
        assertThat(first.shard().status().voters()).containsExactlyInAnyOrder("a", "b", "c.2");
    }

    /**
     * The new replica rejects requests for the old peer id, so the leader considers the old replica unresponsive while
     * the new replica catches up.
     */
    @Test
    void newPeerReplacesOldPeerAtTheSameAddress() throws IOException {
        group.join(group.start("b", LogPosition.START, new Fetching()));
        Replica lost = group.start("c.1", LogPosition.START, new Fetching());
        group.join(lost);
        group.stop(lost);
        Fetching slow = new Fetching();
        slow.fetchDuration = Duration.ofSeconds(4);
        Replica next = group.startInPlaceOf("c.1", "c.2", slow);
        next.shard().createEmpty();
        // In production, a node reconnects like this when a peer becomes reachable again.
        first.reconnect("c.1");
        assertThat(first.membership().add("c.2", next.node().self().getAddress(), Optional.of("c.1"), 3))
                .succeedsWithin(SOON);
        submit(first, "two");
        group.awaitAgreement("two");
        assertThat(next.journal().isHealthy()).isTrue();
    }

    @Test
    void replicaCatchesUpAfterMissingATerm() throws IOException {
        Replica second = group.start("b", LogPosition.START, new Fetching());
        group.join(second);
        group.join(group.start("c", LogPosition.START, new Fetching()));
        submit(first, "two");
        group.awaitAgreement("two");
        group.stop(first);
        Replica next = group.leader();
        submit(next, "three");
        Replica again = group.start("a", BEFORE);
        submit(group.leader(), "four");
        group.awaitAgreement("four");
        assertThat(again.machine().applied()).containsExactly("one", "two", "three", "four");
    }

    @Test
    void removedReplicaIsNoLongerAVoter() throws IOException {
        group.join(group.start("b", LogPosition.START, new Fetching()));
        assertThat(first.membership().remove("b")).succeedsWithin(SOON);
        assertThat(first.shard().status().voters()).containsExactlyInAnyOrder("a");
        submit(first, "alone");
    }

    @Test
    void leaderChangesByTransferAndByRequestedElection() throws IOException {
        Replica second = group.start("b", LogPosition.START, new Fetching());
        group.join(second);
        group.join(group.start("c", LogPosition.START, new Fetching()));
        // Retry, because a busy machine can exceed the one-second transfer timeout.
        await().atMost(SOON)
                .ignoreExceptionsMatching(ReplicaGroup.REFUSED_CHANGE)
                .until(() -> {
                    group.handOverTo(first);
                    first.membership().transfer("b").join();
                    return true;
                });
        await().atMost(SOON).until(() -> second.shard().status().isLeading());
        assertThat(second.shard().status().matchIndexes()).containsOnlyKeys("a", "c");
        group.stop(second);
        first.membership().startElection("b");
        Replica next = group.leader();
        submit(next, "two");
        group.awaitAgreement("two");
    }
}
