package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static io.mq.grpc.ServerFixture.TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.stub.MetadataUtils;
import io.mq.core.error.Reason;
import io.mq.grpc.wire.CallOrigin;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the outcome of calls during leader changes. */
@Tag("slow")
class LeaderChangeTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();
    private final SwitchedLeadership othersLeadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture other = ServerFixture.with().ledBy(othersLeadership);

    @RegisterExtension
    final ServerFixture node = ServerFixture.with().ledBy(leadership);

    @BeforeEach
    void createTopics() {
        othersLeadership.thisNodeLeads();
        leadership.thisNodeLeads();
        other.createTopic("t", 1);
        node.createTopic("t", 1);
        leadership.nobodyLeads();
    }

    private void otherLeads() {
        leadership.leads("n1", other.address());
    }

    private Future<PublishResponse> beginPublish() {
        Future<PublishResponse> call =
                node.futures().publish(Requests.message("t", "patient").build());
        awaitRequestsReceived();
        return call;
    }

    /** Waits until the node has received all earlier requests on the connection, by sending a ping after them. */
    private void awaitRequestsReceived() {
        var unused = AdminServiceGrpc.newBlockingStub(node.channel()).ping(PingRequest.getDefaultInstance());
    }

    private static void assertIsStored(Future<PublishResponse> call) throws Exception {
        assertThat(call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getOffset()).isZero();
    }

    private void awaitSubscriptions(ServerFixture at, int count) {
        await().until(() -> at.broker().status().subscriptions() == count);
    }

    @Test
    void loadingForwardingClassesNeedsNoLeaderAndIsNotCountedAsForwarded() {
        assertThat(node.server().loadForwardingClasses()).succeedsWithin(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(node.broker().status().counters().forwarded().calls()).isZero();
    }

    @Test
    void callWaitsForALeader() throws Exception {
        var call = beginPublish();
        assertThat(call.isDone()).isFalse();

        otherLeads();

        assertIsStored(call);
        assertThat(other.subscribe(Requests.reader("t")).awaitTexts(1)).containsExactly("patient");
    }

    @Test
    void forwardedCallWaitsUntilThisNodeLeads() throws Exception {
        Metadata headers = new Metadata();
        headers.put(CallOrigin.FORWARDED_BY, "n7");
        var call = MessageQueueServiceGrpc.newFutureStub(node.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .publish(Requests.message("t", "early").build());
        awaitRequestsReceived();

        leadership.thisNodeLeads();

        assertIsStored(call);
    }

    @Test
    void waitingCallIsServedLocallyWhenThisNodeIsElected() throws Exception {
        var call = beginPublish();
        SubscribeClient tail = node.subscribe(Requests.member("t", "g", "c"));
        PublishStreamClient frames = PublishStreamClient.open(node.calls());
        awaitRequestsReceived();

        leadership.thisNodeLeads();

        assertIsStored(call);
        assertThat(tail.awaitTexts(1)).containsExactly("patient");
        frames.init("t", 0);
        assertThat(frames.publish(0, ProducedBatches.of("next")).getWritten().getBaseOffset())
                .isEqualTo(1);
        assertThat(tail.awaitTexts(2)).containsExactly("patient", "next");
        frames.complete();
        frames.awaitEnd();
    }

    @Test
    void callToUnreachableLeaderIsReroutedToNewLeader() throws Exception {
        leadership.leads("gone", InetSocketAddress.createUnresolved("127.0.0.1", 1));
        var call = beginPublish();

        otherLeads();

        assertIsStored(call);
    }

    @Test
    void callsFailWhenNoLeaderIsElectedInTime() {
        SubscribeClient tail = node.subscribe(Requests.reader("t"));
        assertThatCall(() -> node.publish("t", "x"))
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.NOT_LEADER)
                .hasText("there is currently no leader")
                .hasRetryInfo();
        assertThatEnd(tail.awaitEnd()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
    }

    @Test
    void deadlineEndsWaitForLeader() {
        assertThatCall(() -> MessageQueueServiceGrpc.newBlockingStub(node.channel())
                        .withDeadlineAfter(50, TimeUnit.MILLISECONDS)
                        .publish(Requests.message("t", "late").build()))
                .hasCode(Code.DEADLINE_EXCEEDED);
    }

    @Test
    void cancelledWaitingCallIsNotForwarded() throws Exception {
        var call = beginPublish();
        call.cancel(true);
        awaitRequestsReceived();

        otherLeads();

        assertThat(node.publish("t", "next").getOffset()).isZero();
    }

    @Test
    void streamsForwardedToFormerLeaderEnd() throws Exception {
        otherLeads();
        SubscribeClient tail = node.subscribe(Requests.reader("t"));
        PublishStreamClient frames = PublishStreamClient.open(node.calls());
        frames.init("t", 0);
        frames.send(0, ProducedBatches.of("a"));
        ConsumeClient consumption = ConsumeClient.join(node.calls(), "g", "c", "t");
        awaitSubscriptions(other, 2);

        leadership.nobodyLeads();

        assertThatEnd(tail.awaitEnd())
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.NOT_LEADER)
                .hasRetryInfo();
        assertThatEnd(frames.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
        assertThat(frames.nextResult().hasWritten()).isTrue();
        assertThatEnd(consumption.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
        awaitSubscriptions(other, 0);
    }

    @Test
    void callsToFrozenLeaderFailWhenItLosesLeadership() throws Exception {
        FreezableProxy proxy = FreezableProxy.to(other.address());
        try (proxy) {
            leadership.leads("n1", proxy.address());
            node.publish("t", "connected");
            PublishStreamClient frames = PublishStreamClient.open(node.calls());
            frames.init("t", 0);
            proxy.freeze();
            var call = node.futures().publish(Requests.message("t", "x").build());
            frames.send(0, ProducedBatches.of("y"));
            awaitRequestsReceived();

            leadership.nobodyLeads();

            assertThatCall(call::get)
                    .hasReason(Reason.OUTCOME_UNKNOWN)
                    .hasText("'n1'", "outcome of the call is unknown");
            assertThatEnd(frames.awaitFailure()).hasCode(Code.UNAVAILABLE).hasText("outcome of the call is unknown");
        }
    }

    @Test
    void localStreamsEndWhenThisNodeLosesLeadership() throws Exception {
        leadership.thisNodeLeads();
        SubscribeClient tail = node.subscribe(Requests.member("t", "g", "a"));
        ConsumeClient consumption = ConsumeClient.join(node.calls(), "h", "b", "t");
        PublishStreamClient frames = PublishStreamClient.open(node.calls());
        frames.init("t", 0);
        ConsumeClient silent = ConsumeClient.open(node.calls());
        awaitSubscriptions(node, 2);

        otherLeads();

        assertThatEnd(tail.awaitEnd())
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.NOT_LEADER)
                .hasRetryInfo();
        assertThatEnd(consumption.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
        assertThatEnd(frames.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
        awaitSubscriptions(node, 0);
        assertThat(node.broker().status().health().isReady()).isTrue();

        leadership.thisNodeLeads();

        SubscribeClient again = node.subscribe(Requests.member("t", "g", "a"));
        node.publish("t", "m");
        assertThat(again.awaitTexts(1)).containsExactly("m");
        silent.cancel();
    }

    @Test
    void rejectsConsumeInitAfterLeadershipLoss() throws Exception {
        leadership.thisNodeLeads();
        ConsumeClient silent = ConsumeClient.open(node.calls());
        awaitRequestsReceived();
        otherLeads();

        silent.send(ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder().addTopics("t"))
                .build());

        assertThatEnd(silent.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.NOT_LEADER);
    }

    @Test
    void callsFollowLeaderChanges() throws IOException {
        otherLeads();
        assertThat(node.publish("t", "there").getOffset()).isZero();
        leadership.thisNodeLeads();
        assertThat(node.publish("t", "here").getOffset()).isZero();
        otherLeads();
        assertThat(node.publish("t", "there again").getOffset()).isEqualTo(1);
    }
}
