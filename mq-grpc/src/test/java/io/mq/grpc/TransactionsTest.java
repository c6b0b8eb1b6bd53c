package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.mq.core.cluster.Operation;
import io.mq.core.error.Reason;
import io.mq.grpc.wire.RequestAddress;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.AckMode;
import io.mq.proto.AlterConsumerGroupRequest;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.Assigned;
import io.mq.proto.CancelScheduledRequest;
import io.mq.proto.ConsumeInit;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.DecideTransactionRequest.Decision;
import io.mq.proto.ForgetTransactionRequest;
import io.mq.proto.GroupSettings;
import io.mq.proto.ListTransactionsRequest;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PeekRequest;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.Record;
import io.mq.proto.SeekRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.TopicConfig;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactResponse;
import io.mq.proto.TransactionAcks;
import io.mq.proto.TransactionDescription;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionOffset;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionPublished;
import io.mq.proto.TransactionState;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the transaction calls on a node that encrypts what it stores. */
class TransactionsTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with(
            "mq.encryption.master-key=" + "0123456789abcdef".repeat(4), "mq.limits.message-bytes-max=1MiB");

    @BeforeEach
    void createTopics() {
        server.createTopic("in", 1);
        server.createTopic("out", 1);
        server.publish("in", "first");
        server.publish("in", "second");
    }

    private static TransactionId id(long sequence) {
        return TransactionId.newBuilder()
                .setTransactorId(42)
                .setSequence(sequence)
                .build();
    }

    private static TransactionPublish.Builder to(String topic, String payload) {
        return TransactionPublish.newBuilder()
                .setTopic(topic)
                .addMessages(Record.newBuilder().setPayload(ByteString.copyFromUtf8(payload)));
    }

    private static TransactRequest.Builder result() {
        return TransactRequest.newBuilder().addPublishes(to("out", "result"));
    }

    private static TransactionAcks.Builder ack(Message message) {
        return TransactionAcks.newBuilder().setTopic("in").setConsumerGroup("q").addTokens(message.getToken());
    }

    private static TransactionOffset.Builder offset(long offset) {
        return TransactionOffset.newBuilder()
                .setTopic("in")
                .setConsumerGroup("g")
                .setOffset(offset);
    }

    private static PrepareTransactionRequest.Builder prepare(String xid) {
        return PrepareTransactionRequest.newBuilder().setXid(xid).addPublishes(to("out", xid));
    }

    private static DecideTransactionRequest.Builder decision(String xid, Decision decision) {
        return DecideTransactionRequest.newBuilder().setXid(xid).setDecision(decision);
    }

    private TransactResponse call(TransactRequest.Builder request) {
        return server.queue().transact(request.build());
    }

    private void call(PrepareTransactionRequest.Builder request) {
        server.queue().prepareTransaction(request.build());
    }

    private TransactionState call(DecideTransactionRequest.Builder request) {
        return server.queue().decideTransaction(request.build()).getState();
    }

    private TransactionState abort(long sequence) {
        return server.queue()
                .abortTransaction(
                        AbortTransactionRequest.newBuilder().setId(id(sequence)).build())
                .getState();
    }

    private List<TransactionDescription> list() {
        return server.queue()
                .listTransactions(ListTransactionsRequest.getDefaultInstance())
                .getTransactionsList();
    }

    private List<String> output() {
        return server.queue().peek(PeekRequest.newBuilder().setTopic("out").build()).getMessagesList().stream()
                .map(Requests::text)
                .toList();
    }

    private SubscribeClient workerWithPrefetchOfOne() {
        server.queue()
                .alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                        .setConsumerGroup("q")
                        .setSettings(GroupSettings.newBuilder()
                                .setAckMode(AckMode.QUEUE)
                                .setPrefetch(1)
                                .setLease(Duration.newBuilder().setSeconds(3600)))
                        .build());
        return server.subscribe(Requests.member("in", "q", "worker"));
    }

    @Test
    void commitPublishesAcksAndFreesThePrefetchExactlyOnce() {
        SubscribeClient worker = workerWithPrefetchOfOne();
        SubscribeClient reader = server.subscribe(Requests.reader("out"));
        TransactRequest.Builder request = result().setId(id(1))
                .addAcks(ack(worker.await(1).get(0)))
                .addPublishes(
                        TransactionPublish.newBuilder().setTopic("out").setBatch(ProducedBatches.compressed("a", "b")));

        assertThat(call(request).getPublishedList())
                .extracting(TransactionPublished::getBaseOffset)
                .containsExactly(0L, 1L);
        assertThat(worker.awaitTexts(2)).containsExactly("first", "second");
        assertThat(reader.awaitTexts(3)).containsExactly("result", "a", "b");

        assertThat(call(request).getDuplicate()).isTrue();
        assertThat(abort(1)).isEqualTo(TransactionState.TRANSACTION_COMMITTED);
        assertThatCall(() -> call(request.setId(id(2)))).hasReason(Reason.LEASE_LOST);
        assertThatCall(() -> abort(1)).hasReason(Reason.TRANSACTION_SUPERSEDED);
        assertThat(output()).hasSize(3);
    }

    @Test
    void abortAndRollbackFenceADelayedRequest() {
        assertThat(abort(1)).isEqualTo(TransactionState.TRANSACTION_ROLLED_BACK);
        assertThatCall(() -> call(result().setId(id(1)))).hasReason(Reason.TRANSACTION_ROLLED_BACK);

        assertThat(call(decision("x", Decision.ROLLBACK).setPrepareId(id(2))))
                .isEqualTo(TransactionState.TRANSACTION_ROLLED_BACK);
        assertThatCall(() -> call(prepare("x").setId(id(2)))).hasReason(Reason.TRANSACTION_ROLLED_BACK);
        assertThat(list()).isEmpty();
        assertThat(output()).isEmpty();
    }

    @Test
    void keysAndDelaysWorkAsInAPublish() {
        server.createTopic("wide", 16);
        ByteString key = ByteString.copyFromUtf8("customer-7");
        int partition = server.queue()
                .publish(Requests.message("wide", "x").setKey(key).build())
                .getPartition();

        TransactResponse response = call(TransactRequest.newBuilder()
                .addPublishes(TransactionPublish.newBuilder()
                        .setTopic("wide")
                        .addMessages(Record.newBuilder().setKey(key)))
                .addPublishes(to("out", "never").setDelay(Duration.newBuilder().setSeconds(3600)))
                .addPublishes(to("out", "soon").setDelay(Duration.newBuilder().setNanos(1_000_000))));

        assertThat(response.getPublished(0).getPartition()).isEqualTo(partition);
        server.queue()
                .cancelScheduled(CancelScheduledRequest.newBuilder()
                        .setTopic("out")
                        .setScheduleId(response.getPublished(1).getScheduleId())
                        .build());
        assertThat(server.subscribe(Requests.reader("out")).awaitTexts(1)).containsExactly("soon");
    }

    @Test
    void seekFencesOffsetsWithAndWithoutAGeneration() throws InterruptedException {
        ConsumeClient consumer = ConsumeClient.open(server.calls());
        consumer.init(
                ConsumeInit.newBuilder().addTopics("in").setConsumerGroup("g").build());
        Assigned assigned = consumer.nextAssigned();
        call(result().addOffsets(
                        offset(1).setGeneration(assigned.getGeneration()).setFirstOffset(0)));
        call(result().addOffsets(offset(2)));

        var sought = server.queue()
                .seek(SeekRequest.newBuilder()
                        .setTopic("in")
                        .setConsumerGroup("g")
                        .setTo(StartPosition.newBuilder().setEarliest(true))
                        .build());

        assertThat(sought.getPartitions(0).getOffsetBefore()).isEqualTo(2);
        assertThatCall(() -> call(result().addOffsets(offset(2)
                        .setGeneration(assigned.getGeneration())
                        .setFirstOffset(1))))
                .hasReason(Reason.COMMIT_FENCED);
        assertThatCall(() -> call(result().addOffsets(offset(2)))).hasReason(Reason.COMMIT_FENCED);
        assertThat(output()).hasSize(2);
    }

    @Test
    void onlyAnOffsetWithoutAGenerationNeedsTheGroupCoordinator() {
        String method = MessageQueueServiceGrpc.getTransactMethod().getFullMethodName();
        TransactRequest.Builder request = result().addOffsets(offset(1).setGeneration(1));

        assertThat(RequestAddress.of(method, request.build().toByteArray()).operation())
                .isEqualTo(Operation.MESSAGES);
        assertThat(RequestAddress.of(
                                method, request.addOffsets(offset(1)).build().toByteArray())
                        .operation())
                .isEqualTo(new Operation.Group("g"));
    }

    @Test
    void oneInvalidPartRefusesTheWholeTransaction() {
        Message leased = workerWithPrefetchOfOne().await(1).get(0);

        assertThatCall(() -> call(result().addPublishes(to("missing", "x")))).hasReason(Reason.TOPIC_NOT_FOUND);
        assertThatCall(() -> call(result().addPublishes(to("in", "x").setPartition(-1))))
                .hasText("partition");
        assertThatCall(() -> call(result().addPublishes(to("in", "x".repeat((1 << 20) + 1)))))
                .hasReason(Reason.MESSAGE_TOO_LARGE);
        assertThatCall(() -> call(result().addPublishes(to("in", "x").clearMessages())))
                .hasFieldViolation("publishes");
        assertThatCall(() -> call(result().addPublishes(to("in", "x")
                        .clearMessages()
                        .setBatch(ProducedBatches.of("x").toBuilder().setCount(2)))))
                .hasReason(Reason.INVALID_BATCH);
        assertThatCall(() -> call(result().addAllPublishes(
                                Collections.nCopies(1000, to("in", "x").build()))))
                .hasText("at most 1000");
        assertThatCall(() -> call(result().addAcks(ack(leased).addTokens("nonsense"))))
                .hasFieldViolation("token");
        assertThatCall(() -> call(result().addAcks(ack(leased).setConsumerGroup("missing"))))
                .hasReason(Reason.GROUP_NOT_FOUND);
        assertThatCall(() -> call(result().addOffsets(offset(3)))).hasReason(Reason.OFFSET_OUT_OF_RANGE);
        assertThatCall(() -> call(result().addOffsets(offset(1).setConsumerGroup("q"))))
                .hasReason(Reason.WRONG_ACK_MODE);
        assertThatCall(() ->
                        call(result().addOffsets(offset(1)).addOffsets(offset(1).setConsumerGroup("h"))))
                .hasFieldViolation("offsets");
        assertThatCall(() -> call(result().addOffsets(offset(1).setGeneration(1))))
                .hasFieldViolation("first_offset");
        assertThatCall(() -> call(result().addOffsets(offset(1).setFirstOffset(2))))
                .hasFieldViolation("first_offset");
        assertThatCall(() -> call(result().setId(id(0)))).hasFieldViolation("sequence");
        assertThatCall(() -> call(TransactRequest.newBuilder())).hasFieldViolation("request");
        assertThatCall(() -> call(prepare("two words"))).hasFieldViolation("xid");
        assertThat(output()).isEmpty();
    }

    @Test
    void largestMessageFitsATransaction() {
        String largest = "x".repeat(1 << 20);
        call(prepare("x").setPublishes(0, to("out", largest)));
        call(decision("x", Decision.COMMIT));

        assertThat(output()).containsExactly(largest);
    }

    @Test
    void preparedTransactionSurvivesARestartAndCommitsOnce() throws IOException {
        call(prepare("x").setId(id(1)));
        assertThatCall(() -> call(prepare("x"))).hasReason(Reason.TRANSACTION_EXISTS);
        server.stop();
        server.start();

        assertThat(output()).isEmpty();
        assertThat(abort(1)).isEqualTo(TransactionState.TRANSACTION_PREPARED);
        assertThat(list().get(0).getTopicsList()).containsExactly("out");
        assertThat(call(decision("x", Decision.COMMIT))).isEqualTo(TransactionState.TRANSACTION_COMMITTED);
        call(prepare("x").setId(id(1)));
        assertThatCall(() -> call(decision("x", Decision.COMMIT))).hasReason(Reason.TRANSACTION_NOT_FOUND);
        assertThat(output()).containsExactly("x");
    }

    @Test
    void forcedRollbackRedeliversAndIsReportedUntilForgotten() {
        ForgetTransactionRequest forget =
                ForgetTransactionRequest.newBuilder().setXid("x").build();
        SubscribeClient worker = workerWithPrefetchOfOne();
        call(prepare("x").addAcks(ack(worker.await(1).get(0))));
        call(TransactRequest.newBuilder().addAcks(ack(worker.await(2).get(1))));
        assertThatCall(() -> server.queue().forgetTransaction(forget)).hasReason(Reason.TRANSACTION_UNDECIDED);

        call(decision("x", Decision.ROLLBACK).setForce(true));

        assertThat(worker.awaitTexts(3)).containsExactly("first", "second", "first");
        assertThat(call(decision("x", Decision.COMMIT)))
                .isEqualTo(TransactionState.TRANSACTION_HEURISTIC_ROLLBACK)
                .isEqualTo(list().get(0).getState());
        server.queue().forgetTransaction(forget);
        assertThat(list()).isEmpty();
        assertThat(output()).isEmpty();
    }

    @Test
    void rollbackDoesNotClaimToHaveUndoneACommit() {
        call(prepare("x").setId(id(1)));
        call(decision("x", Decision.COMMIT));

        assertThat(call(decision("x", Decision.ROLLBACK).setPrepareId(id(1))))
                .isEqualTo(TransactionState.TRANSACTION_COMMITTED);
    }

    @Test
    void rollbackWithAnInvalidXidFencesNothing() {
        assertThatCall(() -> call(decision("two words", Decision.ROLLBACK).setPrepareId(id(1))))
                .hasFieldViolation("xid");

        call(prepare("x").setId(id(1)));
    }

    @Test
    void batchesThatTheBrokerDecompressesCountWithTheirFullSize() {
        server.queue()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("out")
                        .setConfig(TopicConfig.newBuilder().setValidateCompressed(true))
                        .build());
        TransactionPublish.Builder large = TransactionPublish.newBuilder()
                .setTopic("out")
                .setBatch(ProducedBatches.compressed("x".repeat(700_000)));

        call(result().addPublishes(large));
        assertThatCall(() -> call(result().addPublishes(large).addPublishes(large)))
                .hasReason(Reason.MESSAGE_TOO_LARGE);
    }

    @Test
    void messagesThatTheGroupHasCommittedCannotBeProcessedAgain() {
        call(result().addOffsets(offset(1).setFirstOffset(0)));

        assertThatCall(() -> call(result().addOffsets(offset(2).setFirstOffset(0))))
                .hasReason(Reason.COMMIT_FENCED);
        call(result().addOffsets(offset(2).setFirstOffset(1)));
        assertThat(output()).hasSize(2);
    }

    @Test
    void errorAboutALongHeaderNameFitsIntoTheTrailers() throws InterruptedException {
        byte[] request = TransactRequest.newBuilder()
                .addPublishes(TransactionPublish.newBuilder()
                        .addMessages(Record.newBuilder().putHeaders("h".repeat(10_000), "v")))
                .build()
                .toByteArray();
        request[request.length - 1] = (byte) 0xFC;

        FailedCallAssert.assertThatEnd(UnreadableRequestsTest.end(
                        server.channel(), MessageQueueServiceGrpc.getTransactMethod(), request))
                .hasText("is not UTF-8");
    }
}
