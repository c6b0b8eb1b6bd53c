package io.mq.system;

import static io.mq.system.ExpectedStatuses.outage;
import static io.mq.system.RecordingCall.soon;
import static io.mq.system.TestQueue.HOUR_MILLIS;
import static io.mq.system.TestQueue.as;
import static io.mq.system.TestQueue.batch;
import static io.mq.system.TestQueue.ids;
import static io.mq.system.TestQueue.keyed;
import static io.mq.system.TestQueue.leased;
import static io.mq.system.chaos.workload.Calls.millis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status.Code;
import io.mq.proto.CancelMatchingScheduledRequest;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.DeliveryState;
import io.mq.proto.Explanation;
import io.mq.proto.GroupSettings;
import io.mq.proto.ListScheduledRequest;
import io.mq.proto.Message;
import io.mq.proto.QueueFigures;
import io.mq.proto.RedriveProgress;
import io.mq.proto.RedriveRequest;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.Settlements;
import io.mq.proto.TopicDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the guarantees of queue groups. The first ten tests are cases that other brokers have got wrong. Calls go to
 * each node in turn. This class extends {@code TransactionsContract} only so that all these tests run on the same
 * servers.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class QueuesContract extends TransactionsContract {

    /**
     * The JUnit order of the tests that need a node to be killed. They run after the other tests, and the node is
     * killed only once for all of them.
     */
    private static final int AFTER_THE_KILL = Order.DEFAULT + 1;

    private TestQueue queue;
    private KilledQueues killed;
    private boolean isKillTried;

    @BeforeEach
    void nameQueue() {
        queue = servers.queue(name);
    }

    private KilledQueues killed() throws IOException {
        if (!isKillTried) {
            isKillTried = true;
            killed = KilledQueues.of(servers);
        }
        assertThat(killed).as("the node kill failed in an earlier test").isNotNull();
        return killed;
    }

    private void allowAttempts(int count) {
        queue.create(GroupSettings.newBuilder()
                .setMaxAttempts(count)
                .setBackoff(millis(100))
                .setBackoffMax(millis(100)));
    }

    private Map<String, String> headersOfOnlyDeadLetter() {
        // Poll, because the server writes the dead letter shortly after it marks the message as dead.
        List<Message> deadLetters = soon().ignoreExceptionsMatching(outage(Code.NOT_FOUND))
                .until(() -> queue.deadLetters(0), some -> !some.isEmpty());
        assertThat(deadLetters).hasSize(1);
        return deadLetters.get(0).getHeadersMap();
    }

    @Test
    void nackWithLongDelayFreesPrefetchSlotImmediately() {
        queue.publish(0, batch(3));
        try (var worker = queue.consume(2)) {
            List<Message> two = leased(worker, 2);
            assertThat(queue.statistics()).returns(2L, QueueFigures::getLeased).returns(1L, QueueFigures::getReady);

            List<Settlement> nacks = TestQueue.settlements(two, as(Action.NACK).setDelay(millis(HOUR_MILLIS)));
            worker.send(ConsumeRequest.newBuilder()
                    .setSettle(Settlements.newBuilder().addAllSettlements(nacks))
                    .build());

            assertThat(leased(worker, 3)).extracting(Message::getOffset).containsExactly(0L, 1L, 2L);
            assertThat(queue.statistics()).returns(1L, QueueFigures::getLeased).returns(2L, QueueFigures::getDelayed);
        }
    }

    @Test
    void messageIsDeadLetteredWithReasonAfterLastAttempt() {
        allowAttempts(3);
        queue.publish(keyed("a").putHeaders("colour", "green"));
        for (int attempt = 1; attempt <= 3; attempt++) {
            queue.settle(queue.receive(1), as(Action.NACK).setReason("failure " + attempt));
        }

        queue.assertDrained(0, 1);
        assertThat(queue.explain(0))
                .returns(DeliveryState.DEAD, Explanation::getState)
                .returns("failure 3", Explanation::getReason);
        assertThat(headersOfOnlyDeadLetter())
                .containsEntry("colour", "green")
                .containsEntry("mq.dead.group", name)
                .containsEntry("mq.dead.attempts", "3")
                .containsEntry("mq.dead.cause", "attempts_exhausted")
                .containsEntry("mq.dead.reason", "failure 3");
    }

    @Test
    void deadLetteringUnblocksTheKeyWithinASecond() {
        allowAttempts(1);
        queue.publish(keyed("a"));
        queue.publish(keyed("a"));
        List<Message> first = queue.receive(1);
        assertThat(queue.explain(1).getState()).isEqualTo(DeliveryState.BLOCKED);

        queue.settle(first, Action.NACK);

        assertThat(queue.receive()).extracting(Message::getOffset).containsExactly(1L);
    }

    @Test
    void failingKeyDoesNotBlockOtherKeysAcrossConsumerRestarts() {
        allowAttempts(100);
        queue.publish(keyed("failing"));
        queue.publish(keyed("failing"));
        for (long next = 2; next < 8; next += 2) {
            queue.publish(keyed("a"));
            queue.publish(keyed("b"));
            try (var worker = queue.consume(10)) {
                List<Message> messages = leased(worker, 3).stream()
                        .sorted(Comparator.comparingLong(Message::getOffset))
                        .toList();
                assertThat(messages).extracting(Message::getOffset).containsExactly(0L, next, next + 1);
                queue.settle(messages.subList(1, 3), Action.ACK);
                queue.settle(messages.subList(0, 1), Action.NACK);
                worker.finish();
            }
        }

        assertThat(queue.statistics())
                .returns(6L, QueueFigures::getAcknowledged)
                .returns(1L, QueueFigures::getBlocked);
        assertThat(queue.explain(0).getAttempts()).isEqualTo(3);
    }

    @Test
    @Order(AFTER_THE_KILL)
    void thousandsOfNonContiguousAcksSurviveLeaderKill() throws IOException {
        TestQueue gaps = killed().gaps;

        gaps.settle(killed.unacknowledged, Action.RELEASE);

        assertThat(ids(gaps.work(killed.gapCount, Action.ACK))).isEqualTo(ids(killed.unacknowledged));
        gaps.assertDrained(2L * killed.gapCount, 0);
    }

    @Test
    void onlyThePoisonMessageOfABatchIsDeadLettered() {
        allowAttempts(5);
        queue.publish(0, batch(50));
        // Simulate a worker that crashes on the poison message, so that the leases of its whole batch expire.
        // Shortening the leases to 100 ms only speeds up the test.
        Settlement.Builder crash = as(Action.RENEW).setDelay(millis(100));
        List<Message> all = queue.receive();
        assertThat(all).hasSize(50);
        queue.settle(all, crash);

        soon().untilAsserted(() -> {
            List<Message> some = queue.receive();
            queue.settle(some, some.stream().anyMatch(message -> message.getOffset() == 17) ? crash : as(Action.ACK));
            queue.assertDrained(49, 1);
        });
        assertThat(headersOfOnlyDeadLetter()).containsEntry("mq.dead.offset", "17");
    }

    @Test
    void repeatedConsumerCrashesDeadLetterMessageAfterMaxAttempts() throws IOException {
        allowAttempts(3);
        queue.publish(keyed("a"));

        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(DoomedConsumer.killAtDelivery(servers.grpcAddress(attempt), queue))
                    .isEqualTo(attempt);
        }

        soon().untilAsserted(() -> queue.assertDrained(0, 1));
        assertThat(headersOfOnlyDeadLetter())
                .containsEntry("mq.dead.attempts", "3")
                .containsEntry("mq.dead.cause", "lease_expired");
    }

    @Test
    void shortTtlExpiresBehindLongTtlWithoutConsumers() {
        assertThat(queue.receive()).isEmpty();
        queue.publish(keyed("a").setTtl(millis(HOUR_MILLIS)));
        queue.publish(keyed("b").setTtl(millis(1000)));

        QueueFigures afterTwoSeconds = soon().pollDelay(Duration.ofSeconds(2)).until(queue::statistics, first -> true);

        assertThat(afterTwoSeconds).returns(1L, QueueFigures::getReady).returns(1L, QueueFigures::getExpired);
        assertThat(queue.explain(1).getState()).isEqualTo(DeliveryState.EXPIRED);
        assertThat(queue.receive(1)).extracting(Message::getOffset).containsExactly(0L);
    }

    @Test
    @Order(AFTER_THE_KILL)
    void delayedMessagesAreCountedAfterARestart() throws IOException {
        TestQueue delayed = killed().delayed;

        nodes().forEach(node -> assertThat(delayed.describeTopic())
                .returns((long) killed.delayedCount, TopicDescription::getScheduled)
                .returns(0L, TopicDescription::getMessages));
    }

    @Test
    @Order(AFTER_THE_KILL)
    void fiveMillionDelayedMessagesUseAlmostNoHeap() throws IOException {
        assumeTrue(killed().isFullSize, "a cluster gets that many with -Dmq.system.full-size=true");
        System.out.printf(
                "live heap: %,d bytes before %,d delayed messages, %,d with them, %,d after the restart%n",
                killed.heapBytesWithoutDelayed,
                killed.delayedCount,
                killed.heapBytesWithDelayed,
                killed.heapBytesAfterRestart);

        assertThat(Math.max(killed.heapBytesWithDelayed, killed.heapBytesAfterRestart) - killed.heapBytesWithoutDelayed)
                .as("heap growth, which must be below 4 bytes per message")
                .isLessThan((long) Integer.BYTES * killed.delayedCount);
    }

    @Test
    @Order(AFTER_THE_KILL)
    void redriveResumesAfterKillAndDeliversEachMessageOnce() throws IOException {
        TestQueue redriven = killed().redriven;
        assertThat(killed.redriveAtKill.getState()).isEqualTo(RedriveProgress.State.RUNNING);
        assertThat(killed.redriveAtKill.getRemaining()).isPositive();

        List<Message> again = new ArrayList<>(killed.ackedDuringRedrive);
        again.addAll(redriven.work(killed.dead.size() - again.size(), Action.ACK));

        assertThat(ids(again)).isEqualTo(ids(killed.dead));
        redriven.assertDrained(again.size(), 0);
        assertThat(redriven.redrive(RedriveRequest.Action.SHOW, 0))
                .returns(RedriveProgress.State.FINISHED, RedriveProgress::getState)
                .returns((long) again.size(), RedriveProgress::getRedriven);
    }

    @Test
    void leaseCanBeSettledOnceAtAnotherNode() {
        publishToEach(0, 1);
        List<Message> messages = new TestQueue(() -> servers.client(0), name, name).receive(PARTITIONS);

        assertSettlesOnce(new TestQueue(() -> servers.client(2), name, name), messages);
    }

    @Test
    @Order(AFTER_THE_KILL)
    void leaseCanBeSettledOnceAfterNodeKill() throws IOException {
        assertSettlesOnce(killed().held, killed.heldMessages);
    }

    private static void assertSettlesOnce(TestQueue at, List<Message> messages) {
        assertThat(at.trySettle(messages, as(Action.ACK)))
                .extracting(SettleResult::getState)
                .containsOnly(DeliveryState.DONE);
        assertThat(at.trySettle(messages, as(Action.NACK)))
                .extracting(result -> result.getFailed().getReason())
                .containsOnly("LEASE_LOST");
        at.assertDrained(messages.size(), 0);
    }

    /**
     * This test must wait for the leases from before the kill to expire. It runs after the other queue tests, so that
     * the leases have already expired.
     */
    @Test
    @Order(AFTER_THE_KILL + 1)
    void nodeKillWithUnreliableWorkersKeepsMessagesAndKeyOrder() throws IOException {
        killed().round.assertNothingIsFound();
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void offsetCommitInQueueGroupAcksOnlyOneMessage(int node) {
        queue.create(GroupSettings.newBuilder().setPrefetch(2));
        queue.publish(0, batch(3));
        try (var member = subscribe(node, "a")) {
            assertThat(member.atLeast(2)).hasSize(2);

            commitOffset(node + 1, 2);

            List<Message> messages = member.atLeast(3);
            assertThat(messages)
                    .extracting(message -> queue.explain(message.getOffset()).getState())
                    .containsExactly(DeliveryState.LEASED, DeliveryState.DONE, DeliveryState.LEASED);
            queue.settle(List.of(messages.get(0), messages.get(2)), Action.ACK);
            queue.assertDrained(3, 0);
        }
    }

    @Test
    void scheduledMessagesOfAllPartitionsAreListedAndCancelledThroughAnyNode() {
        TestQueue wide = new TestQueue(queue.clients(), name + "-wide", name);
        wide.clients().get().createTopic(wide.topic(), 6);
        for (int partition = 0; partition < 6; partition++) {
            for (String key : List.of("keep", "drop")) {
                wide.calls()
                        .publish(keyed(key)
                                .setTopic(wide.topic())
                                .setPartition(partition)
                                .setDelay(millis((6L - partition) * HOUR_MILLIS))
                                .build());
            }
        }
        var cancel = CancelMatchingScheduledRequest.newBuilder().setTopic(wide.topic());
        cancel.getCriteriaBuilder().setText("drop");
        long cancelled = 0;
        do {
            var step = wide.calls().cancelMatchingScheduled(cancel.build());
            cancelled += step.getCancelled();
            cancel.setPageToken(step.getNextPageToken());
        } while (!cancel.getPageToken().isEmpty());

        assertThat(cancelled).isEqualTo(6);
        ListScheduledRequest list =
                ListScheduledRequest.newBuilder().setTopic(wide.topic()).build();
        nodes().forEach(node -> soon().untilAsserted(
                        () -> assertThat(wide.calls().listScheduled(list).getMessagesList())
                                .extracting(each -> each.getRecord().getKey().toStringUtf8() + each.getPartition())
                                .containsExactly("keep5", "keep4", "keep3", "keep2", "keep1", "keep0")));
        assertThat(wide.describeTopic().getConfigSourcesMap()).containsEntry("keep_unsettled", "default");
    }

    @Test
    void logGroupReceivesScheduledMessagesButNotQueueRedrives() {
        TestQueue workers = new TestQueue(queue.clients(), name, name + "-workers");
        try (var reader = subscribe(1, "a")) {
            workers.publish(keyed("at once"));
            workers.work(1, Action.REJECT);
            workers.redrive(RedriveRequest.Action.START, 0);
            workers.work(1, Action.ACK);
            workers.publish(keyed("later").setDelay(millis(200)));
            workers.work(1, Action.ACK);

            assertThat(reader.atLeast(2))
                    .allMatch(message -> message.getToken().isEmpty())
                    .extracting(message -> message.getKey().toStringUtf8())
                    .containsExactly("at once", "later");
            assertThat(describe(2, name).getLag()).isEqualTo(2);
            assertThatThrownBy(queue::receive).hasMessageStartingWith("FAILED_PRECONDITION");
        }
    }
}
