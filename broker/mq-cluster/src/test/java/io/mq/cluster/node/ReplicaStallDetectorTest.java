package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.ratis.ShardReplica.Progress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaStallDetectorTest {

    private static final long SECONDS = ReplicaStallDetector.STALLED_AFTER.toSeconds();

    private final AtomicLong clock = new AtomicLong();
    private final ReplicaStallDetector watch = new ReplicaStallDetector(clock::get);

    private boolean isStalledAfter(long seconds, long applied, long committed) {
        return isStalledAfter(seconds, new Progress(applied, committed, committed, committed));
    }

    private boolean isStalledAfter(long seconds, Progress progress) {
        clock.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        return watch.isStalled(progress);
    }

    @Test
    void replicaIsStalledWhenCommittedEntriesStayUnapplied() {
        assertThat(LongStream.range(0, SECONDS)).noneMatch(second -> isStalledAfter(1, 3, 4 + second));
        assertThat(isStalledAfter(1, 3, 99)).isTrue();
        assertThat(isStalledAfter(1, 4, 99)).isFalse();
    }

    @Test
    void idleOrSlowReplicaIsNotStalled() {
        assertThat(LongStream.range(0, 2 * SECONDS)).noneMatch(second -> isStalledAfter(1, 3, 3));
        assertThat(LongStream.range(0, 2 * SECONDS)).noneMatch(second -> isStalledAfter(1, 3 + second, 1_000));
    }

    @Test
    void replicaIsStalledWhenAcceptedEntriesAreNotFsynced() {
        assertThat(LongStream.range(0, SECONDS)).noneMatch(second -> isStalledAfter(1, new Progress(3, 3, 3, 5)));

        assertThat(isStalledAfter(1, new Progress(3, 3, 3, 5))).isTrue();
        assertThat(isStalledAfter(1, new Progress(3, 3, 4, 5))).isFalse();
    }

    @Test
    void processPauseIsNotAStall() {
        assertThat(isStalledAfter(1, 3, 4)).isFalse();
        assertThat(isStalledAfter(10 * SECONDS, 3, 4)).isFalse();
    }
}
