package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SentProposalsTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void committedProposalThatTheNextLeaderLacksHasAnUnknownOutcome(@TempDir Path directory) throws IOException {
        try (ReplicaGroup group =
                ReplicaGroup.startForwarding(directory, ReplicaGroup.CONFIG, ReplicaGroup.ELECTION_TIMEOUT)) {
            Replica leader = group.leader();
            Replica follower = group.othersThan(leader).get(0);
            CompletableFuture<Void> lost = group.loseForwardedProposals();
            CompletableFuture<?> result = follower.journal().submit(command("lost"));
            await().atMost(SOON).until(lost::isDone);

            group.stop(leader);

            assertThat(result.handle((none, failure) -> Failures.hasReason(failure, Reason.OUTCOME_UNKNOWN)))
                    .succeedsWithin(SOON)
                    .isEqualTo(true);
        }
    }
}
