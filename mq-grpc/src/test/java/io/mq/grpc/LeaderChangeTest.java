package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static io.mq.grpc.ServerFixture.TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.grpc.ConnectivityState;
import io.grpc.InternalChannelz;
import io.grpc.InternalChannelz.ChannelStats;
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
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
        var _ = AdminServiceGrpc.newBlockingStub(node.channel()).ping(PingRequest.getDefaultInstance());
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

    /** gRPC frees a call's buffers when it closes the call, which is also when it counts the call as failed. */
    @Test
    void callToLostLeaderIsClosedDespiteUnreadResponses() throws Exception {
        other.fill("t", 100, 128 << 10);
        FreezableProxy proxy = FreezableProxy.to(other.address());
        InetSocketAddress leader = proxy.address();
        SubscribeClient stalled;
        try (proxy) {
            leadership.leads("n1", leader);
            stalled = SubscribeClient.notReading(
                    MessageQueueServiceGrpc.newStub(node.newChannel()), Requests.reader("t"));
            awaitForwardingStalled();
        }
        await().until(() -> channelTo(leader).state != ConnectivityState.READY);

        stalled.cancel();

        await().until(() -> channelTo(leader), channel -> channel.callsFailed == channel.callsStarted);
    }

    private void awaitForwardingStalled() {
        AtomicLong last = new AtomicLong();
        await().pollInterval(Duration.ofMillis(500)).until(() -> {
            long bytes = node.broker().status().counters().forwarded().bytes();
            return last.getAndSet(bytes) == bytes && bytes > 128 << 10;
        });
    }

    private static ChannelStats channelTo(InetSocketAddress address) {
        return InternalChannelz.instance().getRootChannels(0, 10_000).channels.stream()
                .map(channel -> Futures.getUnchecked(channel.getStats()))
                .filter(channel -> channel.target.endsWith(":" + address.getPort()))
                .reduce((older, newer) -> newer)
                .orElseThrow();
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
