package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.mq.core.error.Reason;
import io.mq.grpc.wire.Times;
import io.mq.proto.AckMode;
import io.mq.proto.AlterConsumerGroupRequest;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Credit;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.Drain;
import io.mq.proto.ExplainDeliveryRequest;
import io.mq.proto.GroupSettings;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.QueueFigures;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.SettleRequest;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.Settlements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueStreamTest {
    @RegisterExtension
    private final ServerFixture server = ServerFixture.with("mq.limits.message-bytes-max=3MiB");

    private static final class Work extends BidiStreamClient<ConsumeRequest, ConsumeResponse> {
        Work(boolean reads) {
            super(reads);
        }

        List<Message> leased() throws InterruptedException {
            ConsumeResponse response = next();
            return response.hasLeased() ? response.getLeased().getMessagesList() : leased();
        }

        /** Grants credit, drains, and returns the messages that arrive before the confirmation. */
        List<Message> pull(int messages) throws InterruptedException {
            send(ConsumeRequest.newBuilder()
                    .setCredit(Credit.newBuilder().setMessages(messages).setBytes(1 << 24))
                    .build());
            send(ConsumeRequest.newBuilder()
                    .setDrain(Drain.getDefaultInstance())
                    .build());
            List<Message> pulled = new ArrayList<>();
            for (ConsumeResponse response = next(); !response.hasDrained(); response = next()) {
                pulled.addAll(response.getLeased().getMessagesList());
            }
            return pulled;
        }

        void settle(List<Message> messages, Action action) {
            settle(messages.stream()
                    .map(message -> settlement(message.getToken(), action))
                    .toList());
        }

        void settle(List<Settlement> settlements) {
            send(ConsumeRequest.newBuilder()
                    .setSettle(Settlements.newBuilder().addAllSettlements(settlements))
                    .build());
        }
    }

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 1);
    }

    private static Settlement settlement(String token, Action action) {
        return Settlement.newBuilder().setToken(token).setAction(action).build();
    }

    private static ConsumeInit.Builder init(int prefetch) {
        return ConsumeInit.newBuilder()
                .addTopics("t")
                .setConsumerGroup("g")
                .setAckMode(AckMode.QUEUE)
                .setPrefetch(prefetch);
    }

    private Work open(ConsumeInit.Builder init, boolean reads) {
        Work work = new Work(reads);
        MessageQueueServiceGrpc.newStub(server.newChannel()).consume(work);
        work.send(ConsumeRequest.newBuilder().setInit(init).build());
        return work;
    }

    private Work ready(ConsumeInit.Builder init) throws InterruptedException {
        Work work = open(init, true);
        assertThat(work.next().hasReady()).isTrue();
        return work;
    }

    private static ReceiveRequest.Builder receive() {
        return ReceiveRequest.newBuilder()
                .setTopic("t")
                .setConsumerGroup("g")
                .setWait(Times.toProto(Duration.ofSeconds(20)));
    }

    private QueueFigures statistics() {
        return server.queue().describeConsumerGroup(Requests.describeGroup("g")).getQueues(0);
    }

    @Test
    void revokedCreditLeasesNothing() throws Exception {
        Work work = open(init(0), true);
        assertThat(work.next().getReady().getAcceptsRevoke()).isTrue();
        work.send(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setMessages(10).setBytes(1000))
                .build());
        work.send(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setRevoke(true))
                .build());
        // The response shows that the server has read the earlier requests.
        work.settle(List.of(settlement("malformed", Action.ACK)));
        ConsumeResponse response = work.next();
        while (!response.hasSettled()) {
            response = work.next();
        }
        server.publish("t", "a");

        assertThat(work.pull(0)).isEmpty();
        assertThat(work.pull(1)).hasSize(1);
    }

    @Test
    void heartbeatReportsAPause() throws Exception {
        Work work = ready(init(1));

        server.broker().groups().configurer().pause("g", Optional.empty()).join();

        await().until(
                        work::next,
                        response -> response.getHeartbeat().getHoldReason().contains("mq group resume g"));
    }

    @Test
    void batchesGrowWithinTheByteCredit() throws Exception {
        server.fill("t", 500, 10_000);
        Work work = ready(init(0));
        work.send(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setMessages(1000).setBytes(4_000_000))
                .build());
        work.send(
                ConsumeRequest.newBuilder().setDrain(Drain.getDefaultInstance()).build());
        List<Long> sizes = new ArrayList<>();
        for (ConsumeResponse response = work.next(); !response.hasDrained(); response = work.next()) {
            sizes.add(response.getLeased().getCreditBytes());
        }

        assertThat(sizes.get(0)).isLessThanOrEqualTo(128 << 10);
        assertThat(sizes).anyMatch(size -> size > 256 << 10).allMatch(size -> size <= 384 << 10);
        assertThat(sizes.stream().mapToLong(size -> size).sum()).isBetween(4_000_000L, 4_000_000L + (128 << 10));
    }

    @Test
    void ackRangeSettlesOnlyItsOwnLeaseAndReportsDifferingResults() throws Exception {
        server.fill("t", 6, 10);
        Work work = ready(init(0));
        List<Message> messages = work.pull(5);
        assertThat(work.pull(1)).hasSize(1);

        work.settle(List.of(
                range("malformed", Action.ACK, 2),
                range(messages.get(0).getToken(), Action.NACK, 1),
                range(messages.get(0).getToken(), Action.ACK, 2),
                range(messages.get(3).getToken(), Action.ACK, 2)));

        List<SettleResult> results = work.next().getSettled().getResultsList();
        assertThat(results)
                .extracting(result -> result.getFailed().getReason())
                .containsExactly("INVALID_FIELD", "INVALID_FIELD", "", "");
        assertThat(results).extracting(SettleResult::getFollowingResultsCount).containsExactly(0, 0, 0, 2);
        assertThat(results.get(3).getFollowingResultsList())
                .extracting(result -> result.getFailed().getReason())
                .containsExactly("", "LEASE_LOST");
        assertThat(statistics().getAcknowledged()).isEqualTo(5);
        assertThat(statistics().getLeased()).isOne();
    }

    @Test
    void repeatedAckRangeGetsASingleError() throws Exception {
        server.fill("t", 3, 10);
        Work work = ready(init(0));
        Settlement range = range(work.pull(3).get(0).getToken(), Action.ACK, 2);

        work.settle(List.of(range, range));

        SettleResult repeated = work.next().getSettled().getResults(1);
        assertThat(repeated.getFailed().getReason()).isEqualTo("LEASE_LOST");
        assertThat(repeated.getFollowingResultsList()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 500, Integer.MAX_VALUE})
    void ackRangesCountTowardsRequestLimit(int following) throws Exception {
        Work work = ready(init(0));

        work.settle(List.of(range("a", Action.ACK, 499), range("b", Action.ACK, following)));

        assertThat(work.awaitFailure()).hasMessageContainingAll("INVALID_ARGUMENT", "following_count");
    }

    @Test
    void unarySettleRejectsAckRanges() {
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic("t")
                .setConsumerGroup("g")
                .addSettlements(range("a", Action.ACK, 1))
                .build();

        assertThatThrownBy(() -> server.queue().settle(request)).hasMessageContaining("only to a Consume stream");
    }

    private static Settlement range(String token, Action action, int following) {
        return settlement(token, action).toBuilder()
                .setFollowingCount(following)
                .build();
    }

    @Test
    void settleThatIsSentBeforeReadyWaitsForTheNewGroup() throws Exception {
        for (int group = 0; group < 10; group++) {
            Work work = open(init(1).setConsumerGroup("new-" + group), true);

            work.settle(List.of(settlement("stale", Action.ACK)));

            assertThat(work.next().hasReady()).isTrue();
            assertThat(work.next().getSettled().getResults(0).hasFailed()).isTrue();
        }
    }

    @Test
    void creditLimitsDeliveryAndExplainReportsMissingCredit() throws Exception {
        server.fill("t", 5, 10);
        Work work = ready(init(0));

        work.send(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setMessages(2).setBytes(1 << 20))
                .build());

        assertThat(work.leased()).hasSize(2);
        await().untilAsserted(() -> assertThat(server.queue()
                        .explainDelivery(ExplainDeliveryRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .setOffset(2)
                                .build())
                        .getText())
                .contains("no credit"));
        assertThat(statistics().getLeased()).isEqualTo(2);
    }

    @Test
    void moreWorkersThanPartitionsShareTheWork() throws Exception {
        List<Work> workers = List.of(ready(init(10)), ready(init(10)), ready(init(10)));

        server.queue()
                .publishBatch(PublishBatchRequest.newBuilder()
                        .setTopic("t")
                        .setBatch(ProducedBatches.of("a", "b", "c"))
                        .build());

        for (Work work : workers) {
            assertThat(work.leased()).hasSize(1);
        }
        assertThat(server.queue()
                        .describeConsumerGroup(Requests.describeGroup("g"))
                        .getMembersCount())
                .isEqualTo(3);
    }

    @Test
    @Tag("slow")
    void halfCloseReleasesLeasesButDisconnectCountsAsAttempt() throws Exception {
        server.publish("t", "a");
        Work finishing = ready(init(1));
        finishing.leased();
        finishing.complete();
        finishing.awaitEnd();

        Work vanishing = ready(init(1).setLease(Times.toProto(Duration.ofHours(1))));
        assertThat(vanishing.leased().get(0).getDeliveryAttempt()).isOne();
        vanishing.cancel();

        assertThat(server.queue().receive(receive().build()).getMessages(0).getDeliveryAttempt())
                .isEqualTo(2);
    }

    @Test
    void nackReleasesRestOfKeyRunWithoutCountingAttempt() throws Exception {
        for (int i = 0; i < 3; i++) {
            server.queue()
                    .publish(Requests.message("t", "m")
                            .setKey(ByteString.copyFromUtf8("k"))
                            .build());
        }
        Work work = ready(init(10).setKeyRuns(true));
        List<Message> run = work.leased();

        work.settle(run.subList(0, 1), Action.NACK);
        work.settle(run.subList(1, 3), Action.ACK);

        assertThat(work.leased()).extracting(Message::getDeliveryAttempt).containsExactly(2, 1, 1);
    }

    @Test
    void stalledWorkerLeasesFewMessagesAndDoesNotBlockOthers() throws Exception {
        open(init(1000), false).next();
        server.fill("t", 200, 100_000);

        assertThat(server.queue().receive(receive().build()).getMessagesCount()).isOne();
        assertThat(statistics().getLeased()).isLessThan(100);
    }

    @Test
    void largeMessagesAreDeliveredOnePerResponse() throws Exception {
        server.fill("t", 3, 2 << 20);

        assertThat(server.queue().receive(receive().setMessagesMax(9).build()).getMessagesCount())
                .isOne();
        Work work = ready(init(9));
        assertThat(work.leased()).hasSize(1);
        assertThat(work.leased()).hasSize(1);
    }

    @Test
    void cancelledReceiveLeasesNoMessages() {
        var waiting = server.futures().receive(receive().build());
        await().until(() -> server.broker().status().subscriptions() == 1);
        waiting.cancel(true);
        await().until(() -> server.broker().status().subscriptions() == 0);

        server.publish("t", "a");

        assertThat(server.queue().receive(receive().build()).getMessages(0).getDeliveryAttempt())
                .isOne();
    }

    @Test
    void eachSettlementGetsItsOwnResult() {
        server.publish("t", "a");
        String token = server.queue().receive(receive().build()).getMessages(0).getToken();

        var results = server.queue()
                .settle(SettleRequest.newBuilder()
                        .setTopic("t")
                        .setConsumerGroup("g")
                        .addAllSettlements(Stream.of("<b>", "1-7-0-1", token, token)
                                .map(each -> settlement(each, Action.ACK))
                                .toList())
                        .build());

        assertThat(results.getResultsList())
                .extracting(result -> result.getFailed().getReason())
                .containsExactly("INVALID_FIELD", "INVALID_FIELD", "", "LEASE_LOST");
    }

    @Test
    void invalidSettlementDoesNotFailOtherSettlementsOrStream() throws Exception {
        server.publish("t", "a");
        Work work = ready(init(1));
        Settlement ack = settlement(work.leased().get(0).getToken(), Action.ACK);

        work.send(ConsumeRequest.newBuilder()
                .setSettle(Settlements.newBuilder()
                        .addSettlements(ack.toBuilder().clearAction())
                        .addSettlements(ack.toBuilder().setActionValue(99))
                        .addSettlements(ack)
                        .addSettlements(ack.toBuilder().setDelay(Times.toProto(Duration.ofSeconds(-1)))))
                .build());

        assertThat(work.next().getSettled().getResultsList())
                .extracting(result -> result.getFailed().getReason())
                .containsExactly("INVALID_FIELD", "INVALID_FIELD", "", "INVALID_FIELD");
        server.publish("t", "b");
        assertThat(work.leased()).hasSize(1);
    }

    @Test
    void invalidSettlementsCountTowardsRequestLimit() {
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic("t")
                .setConsumerGroup("g")
                .addAllSettlements(Collections.nCopies(1001, Settlement.getDefaultInstance()))
                .build();

        assertThatCall(() -> server.queue().settle(request)).hasFieldViolation("settlements");
    }

    @Test
    void invalidRequestsReportFieldAndCreateNoGroup() throws Exception {
        assertThatCall(() ->
                        server.queue().receive(receive().setMessagesMax(1001).build()))
                .hasFieldViolation("messages_max");
        assertThatCall(() -> server.queue()
                        .receive(receive()
                                .setLease(Times.toProto(Duration.ofDays(1)))
                                .build()))
                .hasFieldViolation("lease");
        assertThatCall(() -> server.queue().receive(receive().setTopic("none").build()))
                .hasReason(Reason.TOPIC_NOT_FOUND);
        assertThatCall(() -> server.queue()
                        .alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                                .setConsumerGroup("g")
                                .setSettings(GroupSettings.newBuilder()
                                        .setAckMode(AckMode.QUEUE)
                                        .setFilter("a = "))
                                .build()))
                .hasFieldViolation("filter");
        assertThatEnd(open(init(-1), true).awaitFailure()).hasFieldViolation("prefetch");
        assertThatEnd(open(init(1).addTopics("u"), true).awaitFailure()).hasFieldViolation("topics");

        assertThat(server.broker().groups().names()).isEmpty();
    }

    @Test
    void logGroupRejectsReceive() {
        server.queue()
                .alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                        .setConsumerGroup("g")
                        .setSettings(GroupSettings.newBuilder().setAckMode(AckMode.LOG))
                        .build());

        assertThatCall(() -> server.queue().receive(receive().build())).hasReason(Reason.WRONG_ACK_MODE);
    }

    @Test
    void queueGroupRejectsLogConsumerAndEndsStreamsOnTopicDeletion() throws Exception {
        Work work = ready(init(1));

        assertThatEnd(open(init(0).setAckMode(AckMode.LOG), true).awaitFailure())
                .hasReason(Reason.WRONG_ACK_MODE);
        server.queue().deleteTopic(DeleteTopicRequest.newBuilder().setName("t").build());

        assertThatEnd(work.awaitFailure()).hasReason(Reason.TOPIC_DELETED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jms:color IS NULL"})
    void drainSendsWhatIsReadyAndDropsTheRemainingCredit(String selector) throws Exception {
        Work work = open(init(0).setSelector(selector), true);
        assertThat(work.pull(100)).isEmpty();
        server.fill("t", 12, 60_000);

        assertThat(work.pull(0)).isEmpty();
        List<Message> first = work.pull(2);
        assertThat(first).hasSize(2);
        assertThat(work.pull(100)).hasSize(10);

        for (int round = 0; round < 20; round++) {
            work.settle(first, Action.RELEASE);
            first = work.pull(100);
            assertThat(first).extracting(Message::getOffset).containsExactly(0L, 1L);
        }
    }

    @Test
    void selectorIsRefusedIfInvalidOrInLogMode() throws Exception {
        assertThat(open(init(0).setSelector("jms:a IN (1)"), true).awaitFailure())
                .hasMessageContaining("selector is invalid at character 7");
        assertThat(open(init(0).setAckMode(AckMode.LOG).setSelector("a"), true).awaitFailure())
                .hasMessageContaining("only to queue groups");
    }

    @Test
    void drainCoversAllPartitions() throws Exception {
        server.createTopic("wide", 4);
        Work work = ready(init(0).setTopics(0, "wide").setSelector("n >= 4").setPriorityOrder(true));
        for (int n = 0; n < 12; n++) {
            server.queue()
                    .publish(PublishRequest.newBuilder()
                            .setTopic("wide")
                            .setPartition(n % 4)
                            .putHeaders("n", "" + n)
                            .build());
        }

        assertThat(work.pull(100)).hasSize(8);
    }
}
