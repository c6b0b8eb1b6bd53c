package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.client.ClientListing;
import io.mq.grpc.wire.Times;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeInit;
import io.mq.proto.GroupMember;
import io.mq.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientListingTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(leadership);

    @BeforeEach
    void leaderLeads() {
        leadership.leads("n1", leader.address());
        leader.createTopic("t", 1);
    }

    private List<ClientDescription> clients() {
        return ClientListing.of(
                        Stream.of(leader, follower)
                                .collect(Collectors.toMap(
                                        node -> node.broker().status().nodeId(),
                                        node -> node.sessions().clients().report())),
                        List.of())
                .clients();
    }

    @ParameterizedTest
    @CsvSource({"LOG, false", "LOG, true", "QUEUE, false", "QUEUE, true"})
    void stuckMemberIsListedOnceAndClosingItPassesItsMessagesOn(AckMode mode, boolean isForwarded) throws Exception {
        ServerFixture entry = isForwarded ? follower : leader;
        ManagedChannel channel = entry.newChannel(options -> options.userAgent("billing/2.1"));
        ServerFixture.queue(channel).publish(Requests.message("t", "job").build());
        ConsumeInit.Builder init =
                ConsumeInit.newBuilder().addTopics("t").setConsumerGroup("g").setAckMode(mode);
        if (mode == AckMode.QUEUE) {
            init.setLease(Times.toProto(Duration.ofHours(1)));
        }
        ConsumeClient stuck = ConsumeClient.open(MessageQueueServiceGrpc.newStub(channel));
        stuck.init(init.build());
        stuck.credit(10, 1 << 20);

        GroupMember member = await().until(() -> leader.groupOrEmpty("g"), group -> group.getMembersCount() == 1)
                .getMembers(0);
        assertThat(member.getConsumerId()).startsWith("billing-127.0.0.1-");
        assertThat(member.getClientVersion()).startsWith("billing/2.1 grpc-java");
        await().untilAsserted(() -> assertThat(clients())
                .filteredOn(client -> client.info().id().equals(member.getConnection()))
                .flatExtracting(ClientDescription::flows)
                .extracting(flow -> flow.direction() + " " + flow.messages())
                .containsExactly("PUBLISH 1", "CONSUME 1"));
        assertThat(clients()).as("the member and the test's own connection").hasSize(2);

        SubscribeClient other = leader.subscribe(Requests.member("t", "g", "other"));
        entry.sessions().clients().disconnect(member.getConnection());

        assertThat(stuck.awaitFailure()).hasMessageContainingAll("ABORTED", "an operator closed");
        assertThat(other.awaitTexts(1)).containsExactly("job");
        await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
        assertThat(clients()).hasSize(1);
    }
}
