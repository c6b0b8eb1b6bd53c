package io.mq.core.queue.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The partition is in shard 0, and the coordinator in shard 1. */
class OutagesTest {
    private static final Topic TOPIC = new Topic(1, "t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);

    private long now = 1_000_000;
    private final Set<Integer> leaderless = new HashSet<>();
    private final Outages outages = new Outages(
            3,
            shard -> !leaderless.contains(shard),
            group -> 1,
            () -> Instant.ofEpochMilli(now),
            () -> now * 1_000_000);

    @BeforeEach
    void outliveTheStart() {
        run(30);
        assertThat(resumedAt()).isZero();
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1000;
            outages.tick();
        }
    }

    private long resumedAt() {
        return outages.resumedAt(TOPIC, new QueueId("g", TOPIC.partition(0)));
    }

    @Test
    void pauseIsNoticedBeforeTheNextTick() {
        now += 4000;
        assertThat(resumedAt()).isEqualTo(now);
    }

    @Test
    void hangingCommitIsAnOutageUntilItCompletes() {
        CompletableFuture<Void> commit = outages.watch(0, new CompletableFuture<>());
        run(4);
        assertThat(resumedAt()).isEqualTo(now);
        commit.complete(null);
        run(5);
        assertThat(resumedAt()).isEqualTo(now - 5000);
    }

    @Test
    void fullDiskIsAnOutageButAnInvalidRequestIsNot() {
        outages.watch(0, new CompletableFuture<>())
                .completeExceptionally(BrokerException.of(Reason.GROUP_NOT_FOUND, "gone"));
        assertThat(resumedAt()).isZero();
        outages.watch(0, new CompletableFuture<>()).completeExceptionally(BrokerException.of(Reason.DISK_FULL, "full"));
        assertThat(resumedAt()).isEqualTo(now);
    }

    @Test
    void coordinatorMattersButAnUnrelatedShardDoesNot() {
        leaderless.add(2);
        outages.interrupted(2);
        assertThat(resumedAt()).isZero();
        leaderless.add(1);
        assertThat(resumedAt()).isEqualTo(now);
    }
}
