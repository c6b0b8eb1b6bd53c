package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.mq.core.broker.metrics.ForwardingCounters;
import io.mq.core.error.Reason;
import io.mq.grpc.wire.CallOrigin;
import io.mq.grpc.wire.Times;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.AckMode;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.FetchRequest;
import io.mq.proto.ForgetTransactionRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.ListTransactionsRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PeekRequest;
import io.mq.proto.PingRequest;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a follower forwards calls to the leader. The follower's own broker has no data, so a correct response
 * proves that the call was forwarded.
 */
@Tag("slow")
class ForwardingTest {

    private static final int MANY = 3_000;

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower =
            ServerFixture.with("mq.limits.subscriptions-max=1").ledBy(leadership);

    @BeforeEach
    void leaderLeads() {
        leadership.leads("n1", leader.address());
        leader.createTopic("t", 1);
    }

    private static ConsumeInit fromEarliest() {
        return ConsumeInit.newBuilder()
                .addTopics("t")
                .setStart(StartPosition.newBuilder().setEarliest(true))
                .build();
    }

    private void awaitSubscriptions(int count) {
        await().until(() -> leader.broker().status().subscriptions() == count);
    }

    @Test
    void unaryCallsAreForwardedToLeader() {
        assertThat(follower.publish("t", "hello").getOffset()).isZero();
        assertThat(follower.queue()
                        .publishBatch(PublishBatchRequest.newBuilder()
                                .setTopic("t")
                                .setBatch(ProducedBatches.of("a", "b"))
                                .build())
                        .getBaseOffset())
                .isEqualTo(1);
        follower.createTopic("u", 3);

        assertThat(leader.subscribe(Requests.reader("t")).awaitTexts(3)).containsExactly("hello", "a", "b");
        assertThat(follower.queue()
                        .listTopics(ListTopicsRequest.getDefaultInstance())
                        .getTopicsCount())
                .isEqualTo(2);
        assertThat(follower.queue()
                        .fetch(FetchRequest.newBuilder()
                                .setTopic("t")
                                .setBytesMax(1000)
                                .build())
                        .getBatchesCount())
                .isPositive();
    }

    @Test
    void transactionCallsAreForwardedToLeader() {
        MessageQueueServiceBlockingStub queue = follower.queue();
        TransactionId id =
                TransactionId.newBuilder().setTransactorId(1).setSequence(1).build();
        TransactionPublish large = TransactionPublish.newBuilder()
                .setTopic("t")
                .setBatch(ProducedBatches.of("x".repeat(500_000)))
                .build();

        queue.transact(
                TransactRequest.newBuilder().setId(id).addPublishes(large).build());
        assertThat(queue.abortTransaction(
                                AbortTransactionRequest.newBuilder().setId(id).build())
                        .getState())
                .isEqualTo(TransactionState.TRANSACTION_COMMITTED);
        queue.prepareTransaction(PrepareTransactionRequest.newBuilder()
                .setXid("x")
                .addPublishes(large)
                .build());
        assertThat(queue.listTransactions(ListTransactionsRequest.getDefaultInstance())
                        .getTransactionsList())
                .hasSize(1);
        queue.decideTransaction(DecideTransactionRequest.newBuilder()
                .setXid("x")
                .setDecision(DecideTransactionRequest.Decision.COMMIT)
                .setForce(true)
                .build());
        queue.forgetTransaction(
                ForgetTransactionRequest.newBuilder().setXid("x").build());

        assertThat(leader.subscribe(Requests.reader("t")).await(2)).hasSize(2);
    }

    @Test
    void forwardedCallsAreCounted() {
        var _ = follower.queue().publish(Requests.message("t", new byte[1000]).build());

        ForwardingCounters metrics = follower.broker().status().counters().forwarded();
        assertThat(metrics.calls()).isEqualTo(1);
        assertThat(metrics.bytes()).isBetween(1000L, 1100L);
        assertThat(leader.broker().status().counters().forwarded().calls()).isZero();
    }

    @Test
    void largeAndCompressedMessagesArriveWhole() {
        byte[] large = new byte[1 << 20];
        large[large.length - 1] = 1;
        PublishRequest request = Requests.message("t", large).build();
        MessageQueueServiceBlockingStub queue = follower.queue();

        assertThat(queue.publish(request).getOffset()).isZero();
        assertThat(queue.withCompression("gzip").publish(request).getOffset()).isEqualTo(1);

        assertThat(follower.subscribe(Requests.reader("t")).await(2))
                .allSatisfy(message -> assertThat(message.getPayload()).isEqualTo(ByteString.copyFrom(large)));
    }

    @Test
    void leaderErrorIsRelayedWithAllDetails() {
        assertThatCall(() -> follower.publish("nowhere", "x"))
                .hasCode(Code.NOT_FOUND)
                .hasReason(Reason.TOPIC_NOT_FOUND)
                .hasMetadata("topic", "nowhere");
        assertThatCall(() -> follower.createTopic("?", 1))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasFieldViolation("name");
        assertThatEnd(follower.subscribe(Requests.reader("nowhere")).awaitEnd()).hasReason(Reason.TOPIC_NOT_FOUND);
    }

    @Test
    void rejectsOversizedRequest() {
        assertThatCall(() -> follower.queue()
                        .publish(Requests.message("t", new byte[4 << 20]).build()))
                .hasCode(Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void streamOfManyFramesKeepsItsOrder() throws Exception {
        PublishStreamClient frames = PublishStreamClient.open(follower.calls());
        frames.init("t", 0);
        for (int i = 0; i < MANY; i++) {
            await().until(frames.call()::isReady);
            frames.send(0, ProducedBatches.of("m" + i));
        }
        for (int i = 0; i < MANY; i++) {
            assertThat(frames.nextResult().getWritten().getBaseOffset()).isEqualTo(i);
        }
        frames.complete();
        frames.awaitEnd();

        assertThat(leader.subscribe(Requests.reader("t")).awaitTexts(MANY))
                .isEqualTo(IntStream.range(0, MANY).mapToObj(i -> "m" + i).toList());
    }

    @Test
    void cancellationEndsSubscriptionOnLeader() {
        leader.publish("t", "before");
        SubscribeClient tail = follower.subscribe(Requests.reader("t"));
        tail.awaitTexts(1);
        follower.publish("t", "after");
        assertThat(tail.awaitTexts(2)).containsExactly("before", "after");
        awaitSubscriptions(1);

        tail.cancel();

        awaitSubscriptions(0);
    }

    @Test
    void clientDisconnectEndsSubscriptionOnLeader() {
        ManagedChannel channel = follower.newChannel();
        SubscribeClient.reading(MessageQueueServiceGrpc.newStub(channel), Requests.reader("t"));
        awaitSubscriptions(1);

        channel.shutdownNow();

        awaitSubscriptions(0);
    }

    @Test
    void leaderSeesOriginalClientAddress() {
        follower.subscribe(Requests.member("t", "g", "c"));
        awaitSubscriptions(1);

        String client = leader.queue()
                .describeConsumerGroup(Requests.describeGroup("g"))
                .getMembers(0)
                .getClient();

        assertThat(client).startsWith("127.0.0.1:");
        assertThat(leader.broker().groups().describe("g").members())
                .allSatisfy(member -> assertThat(member.client()).isEqualTo(client));
    }

    @Test
    void forwardedConsumeSupportsCreditAndCommits() throws Exception {
        for (int i = 0; i < 5; i++) {
            leader.publish("t", "m" + i);
        }
        ConsumeClient consumption = ConsumeClient.join(follower.calls(), "g", "c", "t");
        var assigned = consumption.nextAssigned();

        consumption.credit(3, 1 << 20);
        assertThat(consumption.nextPayloads(3)).containsExactly("m0", "m1", "m2");
        consumption.credit(2, 1 << 20);
        assertThat(consumption.nextPayloads(2)).containsExactly("m3", "m4");

        assertThat(consumption.commit(assigned, 5).getOffset()).isEqualTo(5);
        consumption.complete();
        consumption.awaitEnd();
        awaitSubscriptions(0);
    }

    @Test
    void stalledClientsAreFlowControlledAndDoNotBlockOthers() throws Exception {
        leader.fill("t", 100, 512 << 10);
        List<SubscribeClient> stalledSubscribers = new ArrayList<>();
        List<ConsumeClient> stalledConsumers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            stalledSubscribers.add(SubscribeClient.notReading(
                    MessageQueueServiceGrpc.newStub(follower.newChannel()), Requests.reader("t")));
            ConsumeClient consumer =
                    ConsumeClient.openWithoutReading(MessageQueueServiceGrpc.newStub(follower.newChannel()));
            consumer.init(fromEarliest());
            consumer.credit(1_000, 1L << 40);
            stalledConsumers.add(consumer);
        }
        awaitNothingMoreIsDelivered();

        assertThat(delivered()).isLessThan(100);
        assertThat(follower.publish("t", "x").getOffset()).isEqualTo(100);
        assertThat(follower.subscribe(Requests.reader("t", Requests.LATEST)).end())
                .isEmpty();

        stalledSubscribers.forEach(SubscribeClient::cancel);
        stalledConsumers.forEach(ConsumeClient::cancel);
        awaitSubscriptions(1);
    }

    private long delivered() {
        return leader.broker()
                .status()
                .counters()
                .of(leader.broker().topics().describe("t").topic())
                .deliveredMessages();
    }

    private void awaitNothingMoreIsDelivered() {
        long[] last = {-1};
        await().pollInterval(Duration.ofMillis(500)).until(() -> {
            long now = delivered();
            boolean isStill = now > 0 && now == last[0];
            last[0] = now;
            return isStill;
        });
    }

    @Test
    void slowLeaderDiskAppliesBackPressureToPublisher() throws Exception {
        PublishStreamClient frames = PublishStreamClient.open(follower.calls());
        frames.init("t", 0);
        leader.disk().holdFsyncs();
        // This is far more data than all flow control windows along the path can hold.
        int sent = 200;
        for (int i = 0; i < sent; i++) {
            frames.send(0, ProducedBatches.of("x".repeat(256 << 10)));
        }
        await().during(Duration.ofMillis(500)).until(() -> !frames.call().isReady());

        leader.disk().releaseFsyncs();

        for (int i = 0; i < sent; i++) {
            assertThat(frames.nextResult().getWritten().getBaseOffset()).isEqualTo(i);
        }
        assertThat(frames.call().isReady()).isTrue();
    }

    @Test
    void deadlineAppliesToForwardedCall() {
        leader.disk().holdFsyncs();

        assertThatCall(() -> MessageQueueServiceGrpc.newBlockingStub(follower.channel())
                        .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                        .publish(Requests.message("t", "late").build()))
                .hasCode(Code.DEADLINE_EXCEEDED);
    }

    @Test
    void forwardedCallIsNotForwardedAgain() {
        Metadata headers = new Metadata();
        headers.put(CallOrigin.FORWARDED_BY, "n7");
        assertThatCall(() -> follower.queue()
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .publish(Requests.message("t", "x").build()))
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.NOT_LEADER)
                .hasText("'n7'")
                .hasRetryInfo();
    }

    @Test
    void forwardingLoopFailsWithNotLeader() throws IOException {
        SwitchedLeadership mistaken = new SwitchedLeadership();
        ServerFixture other = ServerFixture.with().ledBy(mistaken);
        other.beforeEach(null);
        try {
            mistaken.leads("front", follower.address());
            leadership.leads("other", other.address());

            assertThatCall(() -> follower.publish("t", "x"))
                    .hasCode(Code.UNAVAILABLE)
                    .hasReason(Reason.NOT_LEADER)
                    .hasText(follower.broker().status().nodeId())
                    .hasRetryInfo();
            assertThatEnd(other.subscribe(Requests.reader("t")).awaitEnd()).hasReason(Reason.NOT_LEADER);
        } finally {
            other.afterEach(null);
        }
    }

    @Test
    void errorNamesUnreachableLeader() {
        leadership.leads("n1", InetSocketAddress.createUnresolved("127.0.0.1", 1));
        assertThatCall(() -> follower.publish("t", "x"))
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.NOT_LEADER)
                .hasText("'n1'", "127.0.0.1:1")
                .hasRetryInfo();
    }

    @Test
    void lostLeaderConnectionFailsPublishWithOutcomeUnknown() throws IOException {
        FreezableProxy proxy = FreezableProxy.to(leader.address());
        try (proxy) {
            leadership.leads("n1", proxy.address());
            follower.publish("t", "connected");
            leader.disk().holdFsyncs();
            var call = follower.futures().publish(Requests.message("t", "x").build());
            await().until(leader.disk()::isHanging);
            proxy.close();

            assertThatCall(call::get)
                    .hasReason(Reason.OUTCOME_UNKNOWN)
                    .hasText("'n1'", "outcome of the call is unknown");
        }
    }

    /** A read-only call is safe to retry, so its error does not report an unknown outcome. */
    @Test
    void lostLeaderConnectionFailsReadWithRetryableError() throws Exception {
        FreezableProxy proxy = FreezableProxy.to(leader.address());
        try (proxy) {
            leadership.leads("n1", proxy.address());
            follower.publish("t", "connected");
            proxy.freeze();
            var call = follower.futures()
                    .peek(PeekRequest.newBuilder().setTopic("t").build());
            await().until(() ->
                    follower.broker().status().counters().forwarded().calls() >= 2);
            proxy.close();

            assertThatCall(call::get)
                    .hasReason(Reason.NOT_LEADER)
                    .hasText("'n1'", "outcome of the call is unknown")
                    .hasRetryInfo();
        }
    }

    @Test
    void nodeLocalCallsAreNotForwarded() {
        assertThat(AdminServiceGrpc.newBlockingStub(follower.channel())
                        .ping(PingRequest.getDefaultInstance())
                        .getNodeId())
                .isEqualTo(follower.broker().status().nodeId());
        assertThat(HealthGrpc.newBlockingStub(follower.channel())
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void streamsEndWhenForwardingNodeShutsDown() throws Exception {
        SubscribeClient tail = follower.subscribe(Requests.reader("t"));
        PublishStreamClient frames = PublishStreamClient.open(follower.calls());
        frames.init("t", 0);
        ConsumeClient consumption = ConsumeClient.open(follower.calls());
        consumption.init(fromEarliest());
        awaitSubscriptions(2);

        follower.server().close();

        assertThatEnd(tail.awaitEnd()).hasCode(Code.UNAVAILABLE).hasReason(Reason.SHUTTING_DOWN);
        assertThatEnd(frames.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.SHUTTING_DOWN);
        assertThatEnd(consumption.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.SHUTTING_DOWN);
        awaitSubscriptions(0);
    }

    @Test
    void shutdownOfForwardingNodeDoesNotReleaseLeases() throws Exception {
        leader.publish("t", "job");
        BidiStreamClient<ConsumeRequest, ConsumeResponse> work = new BidiStreamClient<>(true) {};
        follower.calls().consume(work);
        work.send(ConsumeRequest.newBuilder()
                .setInit(fromEarliest().toBuilder()
                        .setConsumerGroup("g")
                        .setAckMode(AckMode.QUEUE)
                        .setLease(Times.toProto(Duration.ofSeconds(5)))
                        .setPrefetch(1))
                .build());
        await().until(() -> work.next().hasLeased());

        follower.server().close();

        assertThatEnd(work.awaitFailure()).hasReason(Reason.SHUTTING_DOWN);
        ReceiveRequest other = ReceiveRequest.newBuilder()
                .setTopic("t")
                .setConsumerGroup("g")
                .setWait(Times.toProto(Duration.ofSeconds(20)))
                .build();
        assertThat(leader.queue().receive(other).getMessages(0).getDeliveryAttempt())
                .as("redelivered only after the lease has expired")
                .isEqualTo(2);
    }
}
