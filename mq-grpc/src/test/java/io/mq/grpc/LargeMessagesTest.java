package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.mq.core.LogRecorder;
import io.mq.proto.ConsumeInit;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that the server reports consumers that are stuck at a large message. By default, a gRPC client accepts messages
 * of up to 4 MiB. A larger message fails the call, and does so again after every reconnect.
 */
class LargeMessagesTest {

    private static final int LARGE_BYTES = 5 << 20;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.limits.message-bytes-max=8MiB", "mq.journal.file-bytes=16MiB");

    @BeforeEach
    void store() {
        server.createTopic("t", 1);
        server.publish("t", "small");
        var _ = server.queue()
                .publish(Requests.message("t", new byte[LARGE_BYTES]).build());
        server.publish("t", "behind");
        // A committed offset keeps the group in existence while it has no members.
        server.queue().commitOffset(Requests.commit("t", "g", 0, 1));
    }

    private MessageQueueServiceStub client(int bytesMax) {
        ManagedChannel channel = server.newChannel(builder -> builder.maxInboundMessageSize(bytesMax));
        return MessageQueueServiceGrpc.newStub(channel);
    }

    private void subscribeAndFail(MessageQueueServiceStub client, String group) {
        SubscribeClient tail = SubscribeClient.reading(client, Requests.member("t", group, "c"));
        assertThat(tail.awaitEnd().getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        await().until(() -> server.broker().status().subscriptions() == 0);
    }

    /**
     * Returns only mq's warnings, because gRPC logs a warning of its own for each call that is reset during a write.
     */
    private static List<String> warnings(LogRecorder log) {
        return log.texts().stream().filter(text -> text.startsWith("io.mq")).toList();
    }

    private List<String> problems() {
        DescribeConsumerGroupResponse group = server.queue().describeConsumerGroup(Requests.describeGroup("g"));
        return group.getProblemsList();
    }

    @Test
    void groupStuckAtLargeMessageIsReportedAsProblem() {
        MessageQueueServiceStub client = client(4 << 20);
        try (LogRecorder log = LogRecorder.ofWarnings()) {
            subscribeAndFail(client, "g");
            subscribeAndFail(client, "g");
            assertThat(problems()).isEmpty();
            subscribeAndFail(client, "g");
            subscribeAndFail(client, "g");

            assertThat(problems())
                    .singleElement()
                    .asString()
                    .contains("'g'", "4 times", "offset 1", "'t'", "partition 0", "max_receive_message_length");
            assertThat(warnings(log)).singleElement().asString().contains("3 times", "'g'", "offset 1");
        }

        server.queue().commitOffset(Requests.commit("t", "g", 0, 2));
        assertThat(problems()).isEmpty();
    }

    @Test
    void stuckSubscriberWithoutGroupIsLogged() {
        MessageQueueServiceStub client = client(4 << 20);
        try (LogRecorder log = LogRecorder.ofWarnings()) {
            for (int i = 0; i < 3; i++) {
                assertThat(SubscribeClient.reading(client, Requests.reader("t"))
                                .awaitEnd()
                                .getStatus()
                                .getCode())
                        .isEqualTo(Code.RESOURCE_EXHAUSTED);
            }
            await().untilAsserted(() ->
                    assertThat(warnings(log)).singleElement().asString().contains("readers at 127.0.0.1", "offset 1"));
        }
    }

    @Test
    void stuckConsumeCallIsReportedAsProblem() throws Exception {
        for (int i = 0; i < 3; i++) {
            ConsumeClient consumption = ConsumeClient.open(client(4 << 20));
            consumption.init(ConsumeInit.newBuilder()
                    .addTopics("t")
                    .setConsumerGroup("g")
                    .build());
            consumption.credit(100, 64 << 20);
            assertThat(consumption.awaitFailure().getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
            await().until(() -> server.broker().status().subscriptions() == 0);
        }
        assertThat(problems()).singleElement().asString().contains("offset 1");
    }

    @Test
    void clientThatAcceptsLargeMessageIsNotReported() {
        MessageQueueServiceStub client = client(16 << 20);
        for (int i = 0; i < 4; i++) {
            SubscribeClient tail = SubscribeClient.reading(client, Requests.member("t", "g", "c"));
            tail.await(i == 0 ? 2 : 1);
            server.queue().commitOffset(Requests.commit("t", "g", 0, 2));
            tail.cancel();
            await().until(() -> server.broker().status().subscriptions() == 0);
        }
        assertThat(problems()).isEmpty();
    }
}
