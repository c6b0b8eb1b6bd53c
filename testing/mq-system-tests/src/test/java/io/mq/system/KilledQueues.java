package io.mq.system;

import static io.mq.system.ConsumersContract.PARTITIONS;
import static io.mq.system.ExpectedStatuses.outage;
import static io.mq.system.RecordingCall.soon;
import static io.mq.system.chaos.workload.Calls.millis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.proto.GroupSettings;
import io.mq.proto.Message;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.RedriveProgress;
import io.mq.proto.RedriveRequest;
import io.mq.proto.Settlement.Action;
import io.mq.system.chaos.queue.QueueRound;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A test fixture that puts several queues into different states, and then kills and restarts the first node. Each queue
 * has partitions in all shards, so the kill affects every queue.
 */
final class KilledQueues {

    /** Whether cluster tests use as many messages as single-node tests. Enabling this adds a minute. */
    private static final boolean IS_CLUSTER_FULL_SIZE = Boolean.getBoolean("mq.system.full-size");

    private static final int BATCH_MESSAGES = 5000;
    private static final int DELAYED_BATCH_MESSAGES = 20_000;

    /**
     * The number of dead letters per partition. Redriving them takes ten seconds, so the redrive is still running when
     * the node is killed.
     */
    private static final int DEAD = 20;

    private static final int REDRIVEN_PER_SECOND = 2 * PARTITIONS;

    /**
     * Whether the test uses the full five million delayed messages. Heap use is measured only if it does, because the
     * memory of fewer messages would be lost in the measurement's noise of a few megabytes.
     */
    final boolean isFullSize;

    final int gapCount;
    final int delayedCount;

    final TestQueue gaps;
    final TestQueue delayed;
    final TestQueue redriven;
    final TestQueue held;
    final QueueRound round;

    List<Message> unacknowledged;
    List<Message> dead;
    List<Message> ackedDuringRedrive;
    List<Message> heldMessages;
    RedriveProgress redriveAtKill;
    long heapBytesWithoutDelayed;
    long heapBytesWithDelayed;
    long heapBytesAfterRestart;

    private final Servers servers;

    private KilledQueues(Servers servers) {
        this.servers = servers;
        isFullSize = servers.count() == 1 || IS_CLUSTER_FULL_SIZE;
        gapCount = isFullSize ? 50_000 : 15_000;
        delayedCount = isFullSize ? 5_000_000 : PARTITIONS * DELAYED_BATCH_MESSAGES;
        gaps = servers.queue("gaps");
        delayed = servers.queue("delayed");
        redriven = servers.queue("redriven");
        held = servers.queue("held");
        round = new QueueRound(IntStream.range(0, servers.count())
                .mapToObj(servers::grpcAddress)
                .toList());
    }

    /** Prepares the queues, kills the node, and returns when it has restarted. */
    static KilledQueues of(Servers servers) throws IOException {
        KilledQueues queues = new KilledQueues(servers);
        queues.run();
        return queues;
    }

    private void run() throws IOException {
        Stream.of(gaps, delayed, redriven, held)
                .forEach(queue -> servers.client(0).createTopic(queue.topic(), PARTITIONS));
        ackEvenOffsets();
        delayMany();
        publishToEach(held, 1);
        heldMessages = held.receive(PARTITIONS);
        try (round) {
            round.begin();
            beginRedrive();
            servers.kill(0);
        }
        servers.restart(0);
        heapBytesAfterRestart = liveHeapBytes();
    }

    private long liveHeapBytes() throws IOException {
        return isFullSize ? servers.liveHeapBytes(0) : 0;
    }

    private static void publishToEach(TestQueue queue, int count) {
        IntStream.range(0, PARTITIONS).forEach(partition -> queue.publish(partition, TestQueue.batch(count)));
    }

    private void ackEvenOffsets() {
        for (int i = 0; i < 2 * gapCount / BATCH_MESSAGES; i++) {
            gaps.publish(i % PARTITIONS, TestQueue.batch(BATCH_MESSAGES));
        }
        Map<Boolean, List<Message>> byEvenOffset = gaps.receive(2 * gapCount).stream()
                .collect(Collectors.partitioningBy(message -> message.getOffset() % 2 == 0));
        gaps.settle(byEvenOffset.get(true), Action.ACK);
        unacknowledged = byEvenOffset.get(false);
    }

    private void delayMany() throws IOException {
        heapBytesWithoutDelayed = liveHeapBytes();
        PublishBatchRequest batch = TestQueue.batch(DELAYED_BATCH_MESSAGES).build();
        // This load may cause an election, which leaves the outcome of a publish unknown. So each retry first asks how
        // many messages are stored, and continues from there.
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptionsMatching(outage(Code.NOT_FOUND))
                .until(() -> {
                    long stored = delayed.describeTopic().getScheduled();
                    for (long i = stored / DELAYED_BATCH_MESSAGES; i < delayedCount / DELAYED_BATCH_MESSAGES; i++) {
                        delayed.publish(
                                (int) i % PARTITIONS,
                                batch.toBuilder().setDelay(millis(TimeUnit.MINUTES.toMillis(60 + i))));
                    }
                    return stored >= delayedCount;
                });
        heapBytesWithDelayed = liveHeapBytes();
    }

    private void beginRedrive() {
        redriven.create(GroupSettings.newBuilder().setBrakePercent(100));
        publishToEach(redriven, DEAD);
        dead = redriven.work(DEAD * PARTITIONS, Action.REJECT);
        redriven.redrive(RedriveRequest.Action.START, REDRIVEN_PER_SECOND);
        ackedDuringRedrive = soon().until(redriven::receive, some -> !some.isEmpty());
        assertThat(redriven.redrive(RedriveRequest.Action.STOP, 0).getState()).isEqualTo(RedriveProgress.State.STOPPED);
        redriven.settle(ackedDuringRedrive, Action.ACK);
        redriveAtKill = redriven.redrive(RedriveRequest.Action.RESUME, 0);
    }
}
