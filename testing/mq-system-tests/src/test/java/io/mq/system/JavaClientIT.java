package io.mq.system;

import static io.mq.system.NumberedMessages.POLL;
import static io.mq.system.NumberedMessages.assertStoredInOrder;
import static io.mq.system.NumberedMessages.read;
import static io.mq.system.NumberedMessages.send;
import static io.mq.system.NumberedMessages.texts;
import static io.mq.system.RecordingCall.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Compression;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import io.mq.client.StartFrom;
import io.mq.client.TopicPartition;
import io.mq.client.TopicSettings;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the Java client against the real server. {@link RestartIT} and {@link StopIT} cover server restarts. */
@ExtendWith(SharedServer.class)
class JavaClientIT {

    private ServerProcess server;

    private MqClient client;

    /** A topic with one partition. */
    private String topic;

    /** The name for a topic with four partitions, which a test creates if needed. */
    private String wide;

    private String group;

    @BeforeEach
    void connect(TestInfo test) throws IOException {
        server = SharedServer.running();
        topic = test.getTestMethod().orElseThrow().getName();
        wide = topic + "-wide";
        group = topic + "-group";
        client = MqClient.forTarget(server.grpcAddress()).build();
        client.admin().createTopic(topic, 1).join();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void producerWaitsForSuspendedServer() throws Exception {
        try (Producer producer = client.producer(topic)) {
            assertStoredInOrder(send(producer, 0, 10), 0);
            server.pause();
            List<CompletableFuture<Published>> sent;
            try {
                sent = send(producer, 10, 1000);
                assertThat(sent.get(500).isDone()).isFalse();
            } finally {
                server.resume();
            }

            assertStoredInOrder(sent, 10);
        }
    }

    /** The new stream starts at the committed offset, and the small credit keeps it from catching up. */
    @Test
    void commitCoversMessagesFromBeforeAReconnect() throws IOException {
        try (Producer producer = client.producer(topic)) {
            for (int i = 0; i < 50; i++) {
                assertStoredInOrder(send(producer, i, i + 1), i);
            }
        }
        try (TcpProxy proxy = new TcpProxy(server.grpcAddress());
                MqClient distant = MqClient.forTarget(proxy.address()).build();
                Consumer consumer = distant.consumer(ConsumerConfig.group(group, topic)
                        .start(StartFrom.earliest())
                        .manualCommit()
                        .credit(1 << 20, 5)
                        .build())) {
            assertThat(read(consumer, 50)).isEqualTo(texts(0, 50));
            proxy.set(TcpProxy.Mode.DOWN);
            proxy.set(TcpProxy.Mode.UP);

            consumer.commitSync();

            assertStoredInOrder(send(client.producer(topic), 50, 51), 50);
            assertThatThrownBy(() -> consumer.commitSync(Map.of(new TopicPartition(topic, 0), 51L)))
                    .hasMessageContaining("the end of the messages sent to this consumer");
            assertThat(read(consumer, 1)).isEqualTo(texts(50, 51));
        }
    }

    @Test
    void compressedMessagesKeepKeysAndHeaders() {
        client.admin().createTopic(wide, 4).join();
        for (Compression compression : Compression.values()) {
            try (Producer producer = client.producer(
                    ProducerConfig.builder(wide).compression(compression).build())) {
                for (int i = 0; i < 100; i++) {
                    var _ = producer.send(
                            Message.of("text " + i).withKey("key " + i % 7).withHeader("codec", compression.name()));
                }
                producer.flush();
            }
        }
        try (Consumer reader = client.consumer(ConsumerConfig.alone(wide).build())) {
            List<ConsumedMessage> messages = new ArrayList<>();
            soon().until(() -> messages.addAll(reader.poll(POLL)) && messages.size() >= 300);
            assertThat(messages).hasSize(300);
            assertThat(messages)
                    .extracting(message -> message.header("codec").orElseThrow())
                    .containsOnly("NONE", "LZ4", "ZSTD");
            // Each of the seven keys must appear in only one partition.
            assertThat(messages.stream()
                            .map(message -> message.partition() + " "
                                    + text(message.key().orElseThrow()))
                            .distinct())
                    .hasSize(7);
        }
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    @Test
    void groupMembersRebalanceWithoutLosingMessages() throws Exception {
        client.admin().createTopic(wide, 4).join();
        try (Producer producer = client.producer(wide);
                Consumer first =
                        client.consumer(ConsumerConfig.group(group, wide).build())) {
            for (int i = 0; i < 400; i++) {
                var _ = producer.send(Message.of("message " + i).toPartition(i % 4));
            }
            producer.flush();
            List<String> seen = new ArrayList<>(read(first, 400));
            first.commitSync();
            try (Consumer second =
                    client.consumer(ConsumerConfig.group(group, wide).build())) {
                soon().until(() -> {
                    first.poll(POLL).forEach(message -> seen.add(message.payloadText()));
                    second.poll(POLL).forEach(message -> seen.add(message.payloadText()));
                    return first.assignment().size() == 2 && second.assignment().size() == 2;
                });
                for (int i = 400; i < 800; i++) {
                    var _ = producer.send(Message.of("message " + i).toPartition(i % 4));
                }
                producer.flush();
                soon().until(() -> {
                    first.poll(POLL).forEach(message -> seen.add(message.payloadText()));
                    second.poll(POLL).forEach(message -> seen.add(message.payloadText()));
                    return seen.size() >= 800;
                });
            }
            assertThat(seen).containsExactlyInAnyOrderElementsOf(texts(0, 800));
        }
    }

    @Test
    void seekReplaysFromEarlierOffset() {
        try (Producer producer = client.producer(topic);
                Consumer consumer = client.consumer(
                        ConsumerConfig.group(group, topic).manualCommit().build())) {
            assertStoredInOrder(send(producer, 0, 50), 0);
            assertThat(read(consumer, 50)).hasSize(50);
            consumer.commitSync();
            assertThat(consumer.seek(new TopicPartition(topic, 0), StartFrom.offset(20))
                            .join())
                    .isEqualTo(20);
            assertThat(read(consumer, 30)).isEqualTo(texts(20, 50));
        }
    }

    @Test
    void rejectedMessageDoesNotFailOtherMessages() {
        int bytesMax = 10_000;
        client.admin()
                .createTopic(
                        "small",
                        1,
                        new TopicSettings(
                                Optional.empty(), OptionalLong.empty(), OptionalInt.of(bytesMax), Optional.empty()))
                .join();
        try (Producer producer = client.producer("small")) {
            List<CompletableFuture<Published>> before = send(producer, 0, 500);
            CompletableFuture<Published> tooLarge = producer.send(Message.of(new byte[2 * bytesMax]));
            List<CompletableFuture<Published>> after = send(producer, 500, 1000);
            assertStoredInOrder(before, 0);
            assertStoredInOrder(after, 500);
            assertThatThrownBy(tooLarge::join)
                    .hasCauseInstanceOf(MqException.class)
                    .hasMessageContaining("at most");
        }
    }

    @Test
    void serverErrorsAreThrownWithTheirReason() {
        assertThatThrownBy(() -> client.producer("nope"))
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("TOPIC_NOT_FOUND"));
        assertThatThrownBy(() -> client.admin().createTopic("in valid", 1).join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("INVALID_NAME"));
        assertThatThrownBy(() ->
                        client.consumer(ConsumerConfig.group(group, "nope").build()))
                .isInstanceOf(MqException.class);
    }
}
