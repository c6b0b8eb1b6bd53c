package io.mq.system.arquillian;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.DeliveryState;
import io.mq.proto.DescribeCallerRequest;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PublishRequest;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.SettleRequest;
import io.mq.proto.Settlement;
import io.mq.proto.SubscribeRequest;
import io.mq.proto.TopicSummary;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.container.test.api.RunAsClient;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Uses the deployed EAR as its clients do, over gRPC and HTTP. This is the only system test of {@code ./mq test}. */
@ExtendWith(ArquillianExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmokeIT extends InsideTheServerTests {

    private final HttpClient http = HttpClient.newHttpClient();

    private ManagedChannel channel;
    private MessageQueueServiceBlockingStub mq;

    @Deployment
    static EnterpriseArchive deployment() {
        return TestEar.with(SmokeIT.class, InsideTheServerTests.class).addAsLibrary(TestEar.companyUsers());
    }

    private void connect() {
        channel = NettyChannelBuilder.forTarget(MqServerContainer.server().grpcAddress())
                .usePlaintext()
                .build();
        mq = MessageQueueServiceGrpc.newBlockingStub(channel);
    }

    @AfterEach
    void disconnect() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    @Test
    @RunAsClient
    void messagePublishedOverGrpcIsReadableOverGrpcAndHttp() throws Exception {
        connect();
        mq.createTopic(CreateTopicRequest.newBuilder().setName("outside").build());
        mq.publish(PublishRequest.newBuilder()
                .setTopic("outside")
                .setPayload(ByteString.copyFromUtf8("hello"))
                .putHeaders("colour", "grün")
                .build());

        Message message = mq.subscribe(
                        SubscribeRequest.newBuilder().setTopic("outside").build())
                .next();
        HttpResponse<String> fetched = get("/api/v1/topics/outside/partitions/0/messages?encoding=utf8");

        assertThat(message.getPayload().toStringUtf8()).isEqualTo("hello");
        assertThat(message.getHeadersOrThrow("colour")).isEqualTo("grün");
        assertThat(fetched.statusCode()).isEqualTo(200);
        assertThat(fetched.body()).contains("\"payload\":\"hello\"", "\"colour\":\"grün\"");
    }

    @Test
    @RunAsClient
    @Order(Order.DEFAULT + 1) // Arquillian does not know the ports of the restarted server.
    void messagesCommitsAndAcksSurviveAKill() throws IOException {
        connect();
        mq.createTopic(CreateTopicRequest.newBuilder().setName("orders").build());
        for (String payload : List.of("first", "second")) {
            mq.publish(PublishRequest.newBuilder()
                    .setTopic("orders")
                    .setPayload(ByteString.copyFromUtf8(payload))
                    .build());
        }
        assertThat(nextForReaders()).isEqualTo("first");
        mq.commitOffset(CommitOffsetRequest.newBuilder()
                .setTopic("orders")
                .setConsumerGroup("readers")
                .setOffset(1)
                .build());
        assertThat(workOnNext()).isEqualTo("first");

        MqServerContainer.killAndRestart();
        disconnect();
        connect();

        assertThat(mq.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList())
                .extracting(TopicSummary::getName)
                .contains("orders");
        assertThat(nextForReaders()).isEqualTo("second");
        assertThat(workOnNext()).isEqualTo("second");
        assertThat(mq.describeConsumerGroup(DescribeConsumerGroupRequest.newBuilder()
                                .setConsumerGroup("workers")
                                .build())
                        .getQueues(0)
                        .getAcknowledged())
                .isEqualTo(2);
    }

    /** Subscribes in a log group, and returns the first payload. */
    private String nextForReaders() {
        return mq.subscribe(SubscribeRequest.newBuilder()
                        .setTopic("orders")
                        .setConsumerGroup("readers")
                        .build())
                .next()
                .getPayload()
                .toStringUtf8();
    }

    /** Receives one message in a queue group, acks it, and returns its payload. */
    private String workOnNext() {
        Message message = mq.receive(ReceiveRequest.newBuilder()
                        .setTopic("orders")
                        .setConsumerGroup("workers")
                        .setConsumerId("worker")
                        .setMessagesMax(1)
                        .setWait(Duration.newBuilder().setSeconds(20))
                        .build())
                .getMessages(0);
        SettleRequest ack = SettleRequest.newBuilder()
                .setTopic("orders")
                .setConsumerGroup("workers")
                .addSettlements(
                        Settlement.newBuilder().setToken(message.getToken()).setAction(Settlement.Action.ACK))
                .build();
        assertThat(mq.settle(ack).getResults(0).getState()).isEqualTo(DeliveryState.DONE);
        return message.getPayload().toStringUtf8();
    }

    @Test
    @RunAsClient
    void healthMetricsAndOpenApiEndpointsRespond() throws Exception {
        for (String path : new String[] {"/health/live", "/health/ready", "/health/started"}) {
            assertThat(get(path).statusCode()).as(path).isEqualTo(200);
            assertThat(get(path).body()).as(path).contains("mq-broker");
        }
        assertThat(get("/metrics").body()).contains("mq_ready 1.0", "mq_journal_force_seconds_bucket");
        assertThat(get("/openapi").body()).contains("/api/v1/topics/{topic}");
    }

    @Test
    @RunAsClient
    void identityStoreGroupsBecomeUserRoles() throws Exception {
        connect();
        // Test gRPC first. It is the harder case, because gRPC's threads have no Jakarta EE container context.
        Metadata carol = new Metadata();
        carol.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), basic("carol:right"));
        assertThat(AdminServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(carol))
                        .describeCaller(DescribeCallerRequest.getDefaultInstance())
                        .getRolesList())
                .containsExactly("viewer");
        assertThat(getAs("carol:right", "/api/v1/access/me").body()).contains("carol", "viewer");
        assertThat(getAs("carol:right", "/api/v1/cluster").statusCode()).isEqualTo(200);
        assertThat(getAs("carol:right", "/api/v1/access/users").statusCode()).isEqualTo(403);
        assertThat(getAs("carol:wrong", "/api/v1/access/me").statusCode()).isEqualTo(401);
        assertThat(getAs("ghost:right", "/api/v1/access/me").statusCode()).isEqualTo(401);
    }

    private static String basic(String userAndPassword) {
        return "Basic " + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
    }

    private HttpResponse<String> getAs(String userAndPassword, String path) throws Exception {
        URI uri = URI.create(MqServerContainer.server().httpUrl() + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .header("Authorization", basic(userAndPassword))
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(MqServerContainer.server().httpUrl() + path))
                        .build(),
                BodyHandlers.ofString());
    }
}
