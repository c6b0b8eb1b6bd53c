package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests a replica whose apply thread cannot read a segment. Ratis reads its files without mq's {@code Disk}, so the
 * tests damage the file itself.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class FailedReadTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** More than Ratis caches when it opens a log. */
    private static final int SEGMENTS = 10;

    @TempDir
    private Path directory;

    private final List<String> submitted = new ArrayList<>();
    private ReplicaGroup group;
    private Replica replica;
    private Path segment;
    private byte[] intact;

    @BeforeEach
    void damageASegmentBeforeItIsReplayed() throws IOException {
        group = ReplicaGroup.empty(directory);
        replica = group.form("reader", LogPosition.START);
        // Each term begins a segment.
        for (int i = 0; i < SEGMENTS; i++) {
            submitted.add("entry " + i);
            assertThat(group.leader().journal().submit(command("entry " + i))).succeedsWithin(SOON);
            replica.shard().reopen();
            replica.membership().startElection(replica.id());
        }
        // With a second voter, the restarted replica commits and applies nothing until that one runs too.
        Replica other = group.start("other");
        group.join(other);
        group.stop(other);
        group.stop(replica);
        replica = group.start(replica.id());
        segment = new LogFiles(new NioDisk())
                .segments(replica.node().directory(SingleReplica.SHARD).resolve("current"))
                .get(0)
                .file();
        intact = Files.readAllBytes(segment);
        byte[] damaged = intact.clone();
        damaged[damaged.length - 1] ^= 1;
        Files.write(segment, damaged);
        group.start(other.id());
        replica.membership().startElection(replica.id());
        await().atMost(SOON).until(() -> !replica.shard().isOpen());
    }

    @AfterEach
    void stopReplicas() {
        group.close();
    }

    @Test
    void replicaContinuesAfterAPassingError() throws IOException {
        Files.write(segment, intact);

        assertThat(replica.shard().whyToReopen()).isPresent();
        replica.shard().reopen();

        await().atMost(SOON).until(replica.machine()::applied, submitted::equals);
        assertThat(replica.shard().whyToReopen()).isEmpty();
    }

    @Test
    void replicaFailsAndNamesTheFileAfterALastingError() {
        assertThat(replica.shard().whyToReopen()).isPresent();

        assertThatIOException()
                .isThrownBy(replica.shard()::reopen)
                .withMessageContaining(segment.getFileName().toString());
        assertThat(replica.journal().isHealthy()).isFalse();
        assertThat(replica.shard().whyToReopen()).isEmpty();
    }
}
