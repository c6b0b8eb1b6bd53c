package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.ChannelzGrpc.ChannelzBlockingStub;
import io.grpc.channelz.v1.GetServerSocketsRequest;
import io.grpc.channelz.v1.GetServersRequest;
import io.grpc.channelz.v1.Server;
import io.mq.core.error.Reason;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.AdminServiceGrpc.AdminServiceBlockingStub;
import io.mq.proto.ClusterDescription;
import io.mq.proto.DescribeClusterRequest;
import io.mq.proto.DrainNodeRequest;
import io.mq.proto.PingRequest;
import io.mq.proto.PingResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class OperatorServicesTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private ChannelzBlockingStub channelz() {
        return ChannelzGrpc.newBlockingStub(server.channel())
                .withDeadlineAfter(ServerFixture.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void pingEchoesPayloadAndIdentifiesNode() {
        Instant before = Instant.now();
        ByteString payload = ByteString.copyFrom(new byte[] {0, -1, 7});

        PingResponse response = AdminServiceGrpc.newBlockingStub(server.channel())
                .ping(PingRequest.newBuilder().setPayload(payload).build());

        assertThat(response.getPayload()).isEqualTo(payload);
        assertThat(response.getNodeId()).isEqualTo(server.broker().status().nodeId());
        assertThat(response.getVersion())
                .isEqualTo(server.broker().status().version())
                .isNotEmpty();
        assertThat(Instant.ofEpochSecond(
                        response.getTime().getSeconds(), response.getTime().getNanos()))
                .isBetween(before, Instant.now());
    }

    @Test
    void nodeWithoutClusterDescribesItselfAndCannotBeDrained() {
        AdminServiceBlockingStub admin = AdminServiceGrpc.newBlockingStub(server.channel());
        ClusterDescription alone = admin.describeCluster(DescribeClusterRequest.getDefaultInstance());
        assertThat(alone.getNodesList()).singleElement().satisfies(node -> {
            assertThat(node.getNodeId()).isEqualTo(server.broker().status().nodeId());
            assertThat(node.getPresent()).isTrue();
            assertThat(node.getUsableDiskBytes()).isPositive();
        });
        assertThatCall(() -> admin.drainNode(
                        DrainNodeRequest.newBuilder().setNodeId("n1").build()))
                .hasCode(Code.FAILED_PRECONDITION)
                .hasReason(Reason.NO_CLUSTER);
    }

    @Test
    void clusterDescriptionHasTheHistoryId(@TempDir Path store) throws Exception {
        ServerFixture withStore = ServerFixture.with("mq.store.url=file:" + store);
        withStore.beforeEach(null);
        try {
            withStore.broker().snapshots().create(false);
            AdminServiceBlockingStub admin = AdminServiceGrpc.newBlockingStub(withStore.channel());

            await().untilAsserted(() -> assertThat(admin.describeCluster(DescribeClusterRequest.getDefaultInstance())
                            .getHistoryId())
                    .matches("[0-9a-f]{12}"));
        } finally {
            withStore.afterEach(null);
        }
    }

    @Test
    void channelzCountsTheCallsOfThisServerAndShowsItsConnections() {
        server.createTopic("t", 1);
        server.publish("t", "x");

        // Select the server by its port, because Channelz may still list the servers of other tests.
        Server own = channelz().getServers(GetServersRequest.getDefaultInstance()).getServerList().stream()
                .filter(this::listensWhereThisServerDoes)
                .findFirst()
                .orElseThrow();

        assertThat(own.getData().getCallsSucceeded()).isGreaterThanOrEqualTo(2);
        assertThat(channelz()
                        .getServerSockets(GetServerSocketsRequest.newBuilder()
                                .setServerId(own.getRef().getServerId())
                                .build())
                        .getSocketRefList())
                .hasSize(1);
    }

    private boolean listensWhereThisServerDoes(Server candidate) {
        return candidate.getListenSocketList().stream()
                .anyMatch(socket -> socket.getName()
                        .contains("127.0.0.1:" + server.address().getPort()));
    }
}
