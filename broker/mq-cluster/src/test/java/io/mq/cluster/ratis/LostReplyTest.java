package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostReplyTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void replicaJoinsAnIdleShardAlthoughItsOnlyReplyWasLost(@TempDir Path directory) throws IOException {
        try (ReplicaGroup group = ReplicaGroup.empty(directory)) {
            group.form("lost-reply-leader", LogPosition.START);
            Replica leader = group.leader();
            leader.awaitQuiet();
            Replica joining = group.start("lost-reply-follower");
            joining.shard().createEmpty();
            joining.gate().shut();
            CompletableFuture<Void> added =
                    leader.membership().add(joining.id(), group.address(joining.id()), Optional.empty(), 3);
            await().atMost(SOON).until(joining.gate()::isHolding);

            group.isolate(joining);
            leader.reconnect(joining.id());
            joining.gate().open();
            long end = leader.shard().progress().lastIndex();
            await().atMost(SOON).until(() -> joining.shard().progress().commitIndex() >= end);
            group.restoreLinks();

            assertThat(added).succeedsWithin(SOON);
        }
    }
}
