package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.CatchUpLimits;
import io.mq.core.journal.RaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Raft log that replicas keep for an absent one. No replica can fetch a snapshot. */
@Tag("slow")
class KeptLogTest {

    private static final Duration SOON = Duration.ofMinutes(1);

    private static final class Keeping implements ShardEvents {
        @Override
        public CatchUpLimits catchUpLimits(long usableBytes) {
            return new CatchUpLimits(1 << 30, 1 << 30);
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

    @Test
    void restartedFollowerKeepsTheLogUntilTheAbsentReplicaHasCaughtUp(@TempDir Path directory) throws IOException {
        try (ReplicaGroup group = ReplicaGroup.start(directory)) {
            Replica first = group.leader();
            Replica away = group.othersThan(first).get(0);
            Replica follower = group.othersThan(first).get(1);
            group.stop(away);
            for (int i = 0; i < 40; i++) {
                submit(group, i + "x".repeat(60_000));
            }
            LogPosition checkpoint = first.journal().view(position -> position).join();
            group.stop(follower);
            Replica keeper = group.start(follower.id(), checkpoint, new Keeping());
            keeper.journal().release(checkpoint);
            group.handOverTo(keeper);
            keeper.journal().release(checkpoint);
            keeper.journal().release(checkpoint);
            assertThat(keeper.division().getRaftLog().getStartIndex()).isZero();

            group.start(away.id());
            submit(group, "after");
            group.awaitAgreement("after");

            // A follower that applies nothing after its start must purge too.
            LogPosition last = first.journal().view(position -> position).join();
            group.stop(first);
            Replica idle = group.start(first.id(), last, new Keeping());
            await().atMost(SOON).until(() -> {
                idle.journal().release(last);
                return idle.division().getRaftLog().getStartIndex() > checkpoint.index();
            });
        }
    }

    private static void submit(ReplicaGroup group, String text) {
        assertThat(group.leader().journal().submit(command(text))).succeedsWithin(SOON);
    }
}
