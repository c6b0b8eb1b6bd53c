package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.grpc.wire.Times;
import io.mq.proto.AckMode;
import io.mq.proto.AlterConsumerGroupRequest;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Detach;
import io.mq.proto.ExplainDeliveryRequest;
import io.mq.proto.GroupSettings;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PreviousStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only the worker's own close or cancellation shortens its leases. Each worker has a group of its own. */
@Tag("slow")
class WorkerDisconnectTest {
    private final SwitchedLeadership atFollower = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(atFollower);

    private String lastToken;

    @BeforeEach
    void publishJob() {
        atFollower.leads("n1", leader.address());
        leader.createTopic("t", 1);
        leader.createTopic("barrier", 1);
        leader.publish("t", "job");
    }

    private BidiStreamClient<ConsumeRequest, ConsumeResponse> work(String group, InetSocketAddress address) {
        var _ = leader.queue()
                .alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                        .setConsumerGroup(group)
                        .setSettings(GroupSettings.newBuilder()
                                .setAckMode(AckMode.QUEUE)
                                .setLease(Times.toProto(Duration.ofHours(10)))
                                .setDisconnectGrace(Times.toProto(Duration.ofMinutes(90))))
                        .build());
        var work = open(group, address, ConsumeInit.newBuilder());
        lastToken = await().until(work::next, ConsumeResponse::hasLeased)
                .getLeased()
                .getMessages(0)
                .getToken();
        return work;
    }

    private BidiStreamClient<ConsumeRequest, ConsumeResponse> open(
            String group, InetSocketAddress address, ConsumeInit.Builder init) {
        BidiStreamClient<ConsumeRequest, ConsumeResponse> work = new BidiStreamClient<>(true) {};
        MessageQueueServiceGrpc.newStub(leader.newChannel(address, builder -> {}))
                .consume(work);
        work.send(ConsumeRequest.newBuilder()
                .setInit(init.addTopics("t")
                        .setConsumerGroup(group)
                        .setAckMode(AckMode.QUEUE)
                        .setPrefetch(10_000))
                .build());
        await().until(work::next, ConsumeResponse::hasReady);
        return work;
    }

    private long hoursLeft(String group) {
        long end = leader.queue()
                .explainDelivery(ExplainDeliveryRequest.newBuilder()
                        .setTopic("t")
                        .setConsumerGroup(group)
                        .build())
                .getUntil()
                .getSeconds();
        return Duration.between(Instant.now(), Instant.ofEpochSecond(end)).toHours();
    }

    private void assertLeaseOutlivesStream(String group) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> leader.groupOrEmpty(group).getMembersCount() == 0);
        leader.publish("barrier", "after any shortening");
        assertThat(hoursLeft(group)).as(group).isEqualTo(9);
    }

    @Test
    void cancellationAndCloseShortenLeasesToTheGrace() throws Exception {
        for (ServerFixture node : new ServerFixture[] {leader, follower}) {
            String group = "g" + node.address().getPort();
            work(group, node.address()).cancel();
            try (FreezableProxy proxy = FreezableProxy.to(node.address())) {
                work(group + "-closed", proxy.address());
            }
            try (FreezableProxy proxy = FreezableProxy.to(node.address())) {
                work(group + "-reset", proxy.address());
                proxy.resetOnClose();
            }

            await().until(() -> hoursLeft(group) == 1);
            await().until(() -> hoursLeft(group + "-closed") == 1);
            await().until(() -> hoursLeft(group + "-reset") == 1);
        }
    }

    @Test
    void cancellationAlsoShortensTheLeasesKeptFromEarlierStreams() {
        work("g", leader.address())
                .send(ConsumeRequest.newBuilder()
                        .setDetach(Detach.getDefaultInstance())
                        .build());
        open("g", leader.address(), ConsumeInit.newBuilder()).cancel();
        assertLeaseOutlivesStream("g");

        PreviousStream.Builder previous = PreviousStream.newBuilder().addHeldTokens(lastToken);
        open("g", leader.address(), ConsumeInit.newBuilder().setPreviousStream(previous))
                .cancel();

        await().until(() -> hoursLeft("g") == 1);
    }

    @Test
    void removalOfTheTimeLimitIsConfirmed() {
        GroupSettings stored = leader.queue()
                .alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                        .setConsumerGroup("g")
                        .setSettings(GroupSettings.newBuilder()
                                .setAckMode(AckMode.QUEUE)
                                .setTimeLimit(Times.toProto(Duration.ZERO)))
                        .build());

        assertThat(stored.hasDisconnectGrace()).isTrue();
    }

    @Test
    void silentWorkerKeepsItsLeasesAndGetsNoMore() throws Exception {
        try (FreezableProxy direct = FreezableProxy.to(leader.address());
                FreezableProxy forwarded = FreezableProxy.to(follower.address())) {
            work("direct", direct.address());
            work("forwarded", forwarded.address());

            direct.freeze();
            forwarded.freeze();

            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        leader.publish("t", "later");
                        return leader.groupOrEmpty("direct").getQueues(0).getReady() > 3;
                    });
            assertThat(leader.groupOrEmpty("direct").getMembersCount()).isOne();
            assertLeaseOutlivesStream("direct");
            assertLeaseOutlivesStream("forwarded");
        }
    }

    @Test
    void forwardingNodeThatDiesLosesItsLeaderOrStopsShortensNothing() throws Exception {
        try (FreezableProxy link = FreezableProxy.to(leader.address())) {
            atFollower.leads("n1", link.address());
            work("died", follower.address());
        }
        assertLeaseOutlivesStream("died");

        atFollower.leads("n1", leader.address());
        work("changed", follower.address());
        atFollower.nobodyLeads();
        assertLeaseOutlivesStream("changed");

        atFollower.leads("n1", leader.address());
        work("stopped", follower.address());
        follower.stop();
        assertLeaseOutlivesStream("stopped");
    }
}
