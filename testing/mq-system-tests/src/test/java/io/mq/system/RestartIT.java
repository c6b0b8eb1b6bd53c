package io.mq.system;

import static io.mq.system.ExpectedStatuses.status;
import static io.mq.system.NumberedMessages.assertStoredInOrder;
import static io.mq.system.NumberedMessages.read;
import static io.mq.system.NumberedMessages.send;
import static io.mq.system.NumberedMessages.texts;
import static io.mq.system.RecordingCall.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.GroupSettings;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.client.TopicSettings;
import io.mq.proto.FetchOffsetsRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.Message;
import io.mq.proto.PublishRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import io.mq.system.kafka.KafkaRestartChecks;
import io.mq.testkit.process.ServerProcess;
import io.mq.web.RawHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests that clients recover when the server is killed with SIGKILL while they are active. The server is killed and
 * restarted once, before all tests.
 */
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestartIT extends TransactionRecoveryTests {

    private static final int MESSAGES = 20_000;

    /** The delivery timeout must outlast a server restart on a loaded machine. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(10);

    private final List<CompletableFuture<Published>> sentAroundTheKill = new ArrayList<>();

    private final KafkaRestartChecks kafka = new KafkaRestartChecks();
    private MqClient client;
    private TestClient calls;
    private Producer busyProducer;
    private Producer idleProducer;
    private Consumer consumer;

    /** A group member that accepts at most {@code messagesMax} messages. */
    private static final class Member implements ClientResponseObserver<SubscribeRequest, Message> {

        private final int messagesMax;
        private final List<String> payloads = new CopyOnWriteArrayList<>();

        Member(int messagesMax) {
            this.messagesMax = messagesMax;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SubscribeRequest> call) {
            call.disableAutoRequestWithInitial(messagesMax);
        }

        @Override
        public void onNext(Message message) {
            payloads.add(message.getPayload().toStringUtf8());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    private static Member join(TestClient client, String consumerId, int messagesMax) {
        Member member = new Member(messagesMax);
        client.async()
                .subscribe(
                        SubscribeRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .setConsumerId(consumerId)
                                .setStart(StartPosition.newBuilder().setLatest(true))
                                .build(),
                        member);
        soon().ignoreExceptionsMatching(status(Code.NOT_FOUND))
                .until(() -> client
                        .calls()
                        .fetchOffsets(FetchOffsetsRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .build())
                        .getPartitionsList()
                        .stream()
                        .allMatch(GroupPartition::hasPosition));
        return member;
    }

    private static void publish(TestClient client, int partition, String payload) {
        var _ = client.calls()
                .publish(PublishRequest.newBuilder()
                        .setTopic("t")
                        .setPartition(partition)
                        .setPayload(ByteString.copyFromUtf8(payload))
                        .build());
    }

    @BeforeAll
    void killAndRestart() throws Exception {
        ServerProcess server = SharedServer.running();
        client = MqClient.forTarget(server.grpcAddress()).build();
        try (TestClient before = new TestClient(server.grpcAddress())) {
            before.createTopic("kept", 1);
            assertThat(before.publish("kept", "first").getOffset()).isZero();
            client.admin()
                    .createTopic(CompressedBatchesIT.TOPIC, 1, CompressedBatchesIT.VALIDATED)
                    .join();
            CompressedBatchesIT.assertRefused(client, before);
            consumeAndCommit();
            pauseWithBacklog();
            kafka.consumeAndCommit();
            before.createTopic("busy", 1);
            busyProducer = client.producer(ProducerConfig.builder("busy")
                    .deliveryTimeout(DELIVERY_TIMEOUT)
                    .build());

            restartDuringTransactions(() -> {
                joinWithoutCommitting(before);
                sentAroundTheKill.addAll(send(busyProducer, 0, MESSAGES));
                server.kill();
                kafka.sendWhileTheServerIsDown();
                sentAroundTheKill.addAll(send(busyProducer, MESSAGES, 2 * MESSAGES));
            });
        }
        calls = new TestClient(SharedServer.running().grpcAddress());
    }

    private void consumeAndCommit() {
        client.admin().createTopic("consumed", 1).join();
        idleProducer = client.producer("consumed");
        consumer = client.consumer(
                ConsumerConfig.group("readers", "consumed").manualCommit().build());
        assertStoredInOrder(send(idleProducer, 0, 100), 0);
        assertThat(read(consumer, 100)).isEqualTo(texts(0, 100));
        consumer.commitSync();
    }

    private static void joinWithoutCommitting(TestClient client) {
        client.createTopic("t", 2);
        publish(client, 0, "old");
        Member first = join(client, "a", 1);
        publish(client, 0, "m0");
        publish(client, 1, "m1");
        soon().until(() -> first.payloads.size() == 1);
    }

    @AfterAll
    void disconnect() throws Exception {
        kafka.disconnect();
        consumer.close();
        idleProducer.close();
        busyProducer.close();
        client.close();
        calls.close();
    }

    @Test
    void javaProducerStoresMessagesExactlyOnceAndInOrder() {
        assertStoredInOrder(sentAroundTheKill, 0);
        try (Consumer reader = client.consumer(ConsumerConfig.alone("busy").build())) {
            assertThat(read(reader, 2 * MESSAGES)).isEqualTo(texts(0, 2 * MESSAGES));
        }
    }

    @Test
    void javaConsumerContinuesAfterItsCommit() {
        assertStoredInOrder(send(idleProducer, 100, 200), 100);

        assertThat(read(consumer, 100)).isEqualTo(texts(100, 200));
    }

    @Test
    void kafkaRecordsOffsetsAndMembersOfBothProtocolsSurvive() throws Exception {
        kafka.assertRecovered();
    }

    @Test
    void groupWithoutCommitsKeepsItsStartPosition() {
        Member next = join(calls, "b", Integer.MAX_VALUE);

        soon().untilAsserted(() -> assertThat(next.payloads).containsExactlyInAnyOrder("m0", "m1"));
    }

    @Test
    void topicStillRejectsInvalidCompressedBatches() {
        assertThat(client.admin()
                        .describeTopic(CompressedBatchesIT.TOPIC)
                        .join()
                        .settings())
                .isEqualTo(CompressedBatchesIT.VALIDATED);
        CompressedBatchesIT.assertRefused(client, calls);
    }

    /**
     * The launcher and the deployed application must agree on the data directory. {@link SharedServer} sets that
     * directory in a configuration file that is deliberately hard to parse.
     */
    @Test
    void launcherAndApplicationAgreeOnUnusualDataDirectory() {
        assertThat(calls.publish("kept", "second").getOffset()).isEqualTo(1);
        assertThat(SharedServer.options().dataDirectory()).doesNotExist();
    }

    private void pauseWithBacklog() {
        client.admin()
                .createTopic("controlled", 1, TopicSettings.NONE.withDeduplicationWindow(Duration.ofHours(1)))
                .join();
        try (Producer producer = client.producer("controlled")) {
            assertStoredInOrder(send(producer, 0, 3000), 0);
            producer.send(io.mq.client.Message.of("urgent").withPriority(9).withDeduplicationId("café"))
                    .join();
        }
        client.admin()
                .alterGroup("controlled", GroupSettings.QUEUE.withConcurrencyLimit(1))
                .join();
        client.admin().pauseGroup("controlled").join();
    }

    @Test
    void pauseLimitAndPrioritySurvive() {
        assertThat(client.admin().describeGroup("controlled").join().pause()).isPresent();
        client.admin().resumeGroup("controlled").join();

        try (QueueReceiver receiver = client.receiver(ReceiverConfig.group("controlled", "controlled")
                .priorityOrder(true)
                .build())) {
            assertThat(receiver.poll(DELIVERY_TIMEOUT).orElseThrow().payloadText())
                    .isEqualTo("urgent");
            assertThat(receiver.poll(Duration.ofMillis(200))).isEmpty();
        }
    }

    @Test
    void deduplicationIdSurvivesAndMatchesTheRestHeader() throws IOException {
        RawHttp http = new RawHttp(new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                URI.create(SharedServer.running().httpUrl()).getPort()));
        // With the query, the request passes through the servlet container.
        for (String query : List.of("", "?partition=0")) {
            assertThat(http.send(
                                    "POST",
                                    "/api/v1/topics/controlled/messages" + query,
                                    new byte[1],
                                    "Idempotency-Key: café")
                            .body())
                    .contains("\"duplicate\":true", "\"offset\":3000");
        }
    }
}
