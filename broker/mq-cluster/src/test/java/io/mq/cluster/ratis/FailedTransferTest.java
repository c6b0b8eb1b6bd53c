package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FailedTransferTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void shardAcceptsCommandsAfterATransferThatFailsAtOnce(@TempDir Path directory) throws Exception {
        try (ReplicaGroup group = ReplicaGroup.start(directory)) {
            Replica leader = group.leader();
            Replica target = group.othersThan(leader).get(0);
            await().atMost(SOON).until(() -> leader.shard().status().lags().getOrDefault(target.id(), 0L) == 0);
            group.stop(target);

            // With a direct executor, the request to the target has always failed when Ratis first looks at it.
            Field executor = leader.division().getClass().getDeclaredField("serverExecutor");
            executor.setAccessible(true);
            Object original = executor.get(leader.division());
            executor.set(leader.division(), MoreExecutors.newDirectExecutorService());
            assertThat(leader.membership().transfer(target.id())).failsWithin(SOON);
            executor.set(leader.division(), original);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(group.leader().journal().submit(command("after")))
                            .succeedsWithin(SOON));
        }
    }
}
