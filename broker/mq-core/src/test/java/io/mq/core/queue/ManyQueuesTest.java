package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Footprint;
import io.mq.core.backlog.Status;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.maintenance.QueueMaintenance;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.queue.PageKey;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests many queue groups on a topic with many partitions. */
class ManyQueuesTest extends QueueFixture {
    private static final String WIDE = "wide";
    private static final int PARTITIONS = 40;
    private static final List<String> GROUPS =
            IntStream.range(0, 20).mapToObj(i -> "g" + i).toList();

    private MemoryAccount account(Share share) {
        return fixture.broker().memory().account(share);
    }

    private void beginAllGroups() {
        fixture.create(WIDE, PARTITIONS);
        GROUPS.forEach(group -> receive(WIDE, group, 1));
    }

    private void publishToEachPartition() {
        IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> fixture.broker()
                        .batchPublisher()
                        .publish(
                                WIDE,
                                OptionalInt.of(partition),
                                RecordBatch.of(List.of(record("k", "m"))),
                                Optional.empty()))
                .toList()
                .forEach(published -> published.join());
    }

    private long storedBacklogs() {
        Topic topic = queues().state().requireTopic(WIDE);
        return GROUPS.stream()
                .flatMap(group -> IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> queues().state().storedBacklog(group, topic, partition)))
                .filter(Optional::isPresent)
                .count();
    }

    @Test
    void readAheadStopsAtHalfOfMemoryLimitDespitePendingReads() throws IOException {
        int setting = 256 << 10;
        fixture.set("mq.queues.state-bytes-max", Integer.toString(setting)).restart();
        beginAllGroups();
        MemoryAccount background = account(Share.BACKGROUND);
        background.charge(background.limit());
        publishToEachPartition();
        await().until(() -> background.waiting() >= 256);

        background.release(background.limit());
        await().until(() -> background.waiting() == 0 && background.used() == 0 && storedBacklogs() > 0);

        assertThat(queues().state().backlogFootprint().used()).isLessThan(setting * 3L / 4);
        assertThat(limitProblems()).isEmpty();
    }

    @Test
    void allQueuesReadAheadWhileMemoryIsAvailable() {
        awaitReadAheadOfAllQueues();
    }

    private void awaitReadAheadOfAllQueues() {
        beginAllGroups();
        publishToEachPartition();

        await().until(() -> storedBacklogs() == (long) GROUPS.size() * PARTITIONS);
    }

    private long visitsOfOnePass() {
        QueueMaintenance maintenance = queues().maintenance();
        // The lock keeps out the broker's own passes.
        synchronized (maintenance) {
            long before = maintenance.visits();
            maintenance.step();
            return maintenance.visits() - before;
        }
    }

    @Test
    void passVisitsFewIdleQueuesButEveryOneWhoseDelayHasEnded() {
        awaitReadAheadOfAllQueues();
        Topic topic = queues().state().requireTopic(WIDE);
        for (String group : GROUPS) {
            queues().settle(
                            WIDE,
                            group,
                            List.of(new Settlement(
                                    receive(WIDE, group, 1).get(0).token(),
                                    Action.NACK,
                                    Optional.of(Duration.ofHours(1)),
                                    "")))
                    .join();
        }
        await().until(() -> visitsOfOnePass() < GROUPS.size() * PARTITIONS / 4);

        fixture.passTime(Duration.ofHours(1));
        visitsOfOnePass();
        await().until(queues().maintenance()::isIdle);

        assertThat(GROUPS.stream().flatMap(group -> queues().state().backlogs(group, topic).stream()))
                .allMatch(backlog -> backlog.count(Status.READY) == 1);
    }

    @Test
    void footprintTotalFollowsChangesAndDeletions() {
        awaitReadAheadOfAllQueues();
        Topic topic = queues().state().requireTopic(WIDE);
        settle(WIDE, "g0", receive(WIDE, "g0", 10), Action.ACK);

        assertThat(queues().state().backlogFootprint())
                .isEqualTo(GROUPS.stream()
                        .flatMap(group -> queues().state().backlogs(group, topic).stream())
                        .map(Backlog::footprint)
                        .reduce(Footprint.NONE, Footprint::plus));

        fixture.deleteWithoutPreparation(WIDE);
        assertThat(queues().state().backlogFootprint()).isEqualTo(Footprint.NONE);
    }

    @Test
    void longListOfPausedPartitionsIsTruncated() throws IOException {
        publish(2_000, i -> record("m"));
        receive(1_000);
        fixture.set("mq.queues.state-bytes-max", "64KiB").restart();
        beginAllGroups();
        publishToEachPartition();

        assertThat(queues().statistics("g0").get(0).pausedPartitions()).isEqualTo(PARTITIONS);
        assertThat(fixture.broker().groups().describe("g0").problems())
                .hasSize(16)
                .endsWith("25 more partitions of topic 'wide' are paused");
    }

    @Test
    void emptyBacklogIsChargedMoreThanItAllocates() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        QueueId queue = new QueueId(GROUP, new PartitionId(1, 0));
        long charged = Backlog.beginning(queue, 0).footprint().used();
        Backlog[] backlogs = new Backlog[1_000];

        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < backlogs.length; i++) {
            backlogs[i] = Backlog.beginning(queue, 0);
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / backlogs.length)
                .isLessThan(charged);
    }

    @Test
    void keysOfGroupsWithSimilarNamesHaveDistinctHashes() {
        List<QueueId> queues = GROUPS.stream()
                .flatMap(group -> IntStream.range(0, 1_000).mapToObj(i -> new QueueId(group, new PartitionId(1, i))))
                .toList();

        assertThat(queues.stream().map(QueueId::hashCode).distinct()).hasSameSizeAs(queues);
        assertThat(queues.stream()
                        .map(id -> new GroupOffset.Key(id.group(), id.partition()).hashCode())
                        .distinct())
                .hasSameSizeAs(queues);
        assertThat(queues.stream()
                        .map(id -> new PageKey(id.group(), id.partition(), 0).hashCode())
                        .distinct())
                .hasSameSizeAs(queues);
    }
}
