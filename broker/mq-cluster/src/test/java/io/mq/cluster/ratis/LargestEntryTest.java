package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.abbreviate;
import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.config.LimitSettings;
import io.mq.core.journal.RaftJournalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests entries above Ratis's default limit of 4 MiB. Without mq's handling, such an entry would fail the log or depose
 * the leader.
 */
@Tag("slow")
class LargestEntryTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** The largest message that any setting permits, plus overhead. */
    private static final int LARGEST = Math.toIntExact(LimitSettings.MESSAGE_BYTES_LARGEST) + (128 << 10);

    /** An entry size that does not fit into the segment files of a node with a low message size limit. */
    private static final int LARGE = 6 << 20;

    private static final int OVERHEAD_BYTES = 5;

    /**
     * A long election timeout, because GC pauses last a second or two here: all replicas keep their copies of the
     * largest entries in the same heap.
     */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);

    @TempDir
    private Path directory;

    private static RaftJournalConfig permitting(int commandBytesMax) {
        return new RaftJournalConfig(commandBytesMax, 64 << 10, commandBytesMax, 4);
    }

    private static String text(char first, int commandBytes) {
        return first + "x".repeat(commandBytes - OVERHEAD_BYTES - 1);
    }

    private static void submit(Replica replica, String text) {
        assertThat(replica.journal().submit(command(text))).succeedsWithin(SOON);
    }

    @Test
    void largestEntryReachesRunningAndRestartedFollowers() throws IOException {
        try (ReplicaGroup group = ReplicaGroup.startForwarding(directory, permitting(LARGEST), ELECTION_TIMEOUT)) {
            Replica leader = group.leader();
            Replica away = group.othersThan(leader).get(0);
            group.stop(away);
            submit(leader, text('a', LARGEST));
            String last = text('b', LARGEST);
            submit(group.othersThan(leader).get(0), last);
            group.start(away.id());
            group.awaitAgreement(abbreviate(last));
            assertThat(group.running())
                    .allSatisfy(each -> assertThat(each.machine().applied())
                            .containsExactly(abbreviate(text('a', LARGEST)), abbreviate(last)));
        }
    }

    /**
     * A node restarts with a lower size limit. It must still receive larger entries and, once it is the leader, send
     * them to a follower.
     */
    @Test
    void nodeWithLowerLimitStillReplicatesLargeEntries() throws IOException {
        try (ReplicaGroup group = ReplicaGroup.start(directory, permitting(LARGE))) {
            Replica first = group.leader();
            submit(first, text('a', LARGE));
            Replica strict = group.othersThan(first).get(0);
            Replica away = group.othersThan(first).get(1);
            group.awaitAgreement(abbreviate(text('a', LARGE)));
            group.stop(strict);
            Replica again = group.start(strict.id(), permitting(64 << 10));
            group.awaitAgreement(abbreviate(text('a', LARGE)));
            group.stop(away);
            submit(first, text('b', LARGE));
            group.awaitAgreement(abbreviate(text('b', LARGE)));
            group.stop(first);
            group.start(away.id());
            submit(group.leader(), "last");
            group.awaitAgreement("last");
            assertThat(again.info().isLeader()).isTrue();
            assertThat(group.running())
                    .allSatisfy(each -> assertThat(each.machine().applied())
                            .containsExactly(abbreviate(text('a', LARGE)), abbreviate(text('b', LARGE)), "last"));
        }
    }
}
