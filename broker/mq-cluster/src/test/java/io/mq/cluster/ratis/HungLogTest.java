package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.journal.RaftJournalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node can read the status of a log whose fsync hangs, which it needs in order to step aside. */
@Tag("slow")
class HungLogTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void statusDoesNotWaitForTheDiskWhenLargeEntriesQueueUp(@TempDir Path directory) throws IOException {
        try (ReplicaGroup group = ReplicaGroup.empty(directory)) {
            group.start("hung", new RaftJournalConfig(8 << 20, 64 << 10, 32 << 20, 4))
                    .shard()
                    .form();
            Replica leader = group.leader();
            long end = leader.shard().status().end().index();
            leader.gate().shut();
            try {
                var last = leader.journal().submit(command("first"));
                leader.gate().awaitArrival();
                for (int i = 0; i < 3; i++) {
                    last = leader.journal().submit(command("x".repeat(6 << 20)));
                }

                await().atMost(SOON).until(() -> leader.shard().status().end().index() == end + 4);

                leader.gate().open();
                assertThat(last).succeedsWithin(SOON);
            } finally {
                leader.gate().open();
            }
        }
    }
}
