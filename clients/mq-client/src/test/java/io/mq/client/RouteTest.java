package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.producer.ShardPipelines;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the client routes calls to leaders. Three fake servers share the same stored data. The client is configured
 * with the first two, which report the leader's address.
 */
@Timeout(60)
class RouteTest {

    private static final String PUBLISH = "PublishStream";
    private static final String CONSUME = "Consume";

    private final FakeBroker broker = FakeBroker.start(1);
    private final FakeLeaderService firstLeaderService = new FakeLeaderService();
    private final FakeLeaderService secondLeaderService = new FakeLeaderService();
    private final FakeServer first = FakeServer.start(broker.service(), firstLeaderService.bindService());
    private final FakeServer second = FakeServer.start(broker.service(), secondLeaderService.bindService());
    private final FakeServer third = FakeServer.start(broker.service());
    private final MqClient client =
            MqClient.forAddresses(List.of(first.address(), second.address())).build();

    @AfterEach
    void close() {
        broker.releaseResponses();
        client.close();
        first.close();
        second.close();
        third.close();
        broker.close();
    }

    private static void send(Producer producer, int from, int to) {
        for (int i = from; i < to; i++) {
            producer.send(Message.of("m" + i)).join();
        }
    }

    private void assertStored(int count) {
        assertThat(broker.stored(0))
                .isEqualTo(IntStream.range(0, count).mapToObj(i -> "m" + i).toList());
    }

    private static void poll(Consumer consumer, int count) {
        List<String> all = new ArrayList<>();
        await().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(message -> all.add(message.payloadText()));
            return all.size() >= count;
        });
        assertThat(all).doesNotHaveDuplicates();
    }

    private static ServerServiceDefinition committing() {
        return new MessageQueueServiceImplBase() {
            @Override
            public void transact(TransactRequest request, StreamObserver<TransactResponse> answer) {
                answer.onNext(TransactResponse.getDefaultInstance());
                answer.onCompleted();
            }
        }.bindService();
    }

    private static Transaction transactionOf(MqClient owner) {
        Transaction transaction = owner.transaction();
        transaction.send(TOPIC, Message.of("m"));
        return transaction;
    }

    /** A new client waits only 0.5 s for the leader, which a cold JVM on a busy machine can exceed. */
    @Test
    void streamsOpenDirectlyAtLeader() {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(RouteTest::assertNewClientOpensStreamsAtLeader);
    }

    private static void assertNewClientOpensStreamsAtLeader() {
        FakeLeaderService leaders = new FakeLeaderService();
        try (FakeBroker empty = FakeBroker.start(1);
                FakeServer follower = FakeServer.start(empty.service(), leaders.bindService());
                FakeServer leader = FakeServer.start(empty.service())) {
            leaders.setLeader(leader.address());
            try (MqClient fresh =
                            MqClient.forAddresses(List.of(follower.address())).build();
                    Producer producer = fresh.producer(TOPIC);
                    Consumer consumer =
                            fresh.consumer(ConsumerConfig.alone(TOPIC).build())) {
                send(producer, 0, 10);
                poll(consumer, 10);
            }
            assertThat(follower.calls(PUBLISH) + follower.calls(CONSUME)).isZero();
            assertThat(leader.calls(PUBLISH)).isOne();
            assertThat(leader.calls(CONSUME)).isOne();
        }
    }

    @Test
    void streamsUseBootstrapServerIfItIsLeader() {
        firstLeaderService.setLeader("");
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 10);
        }
        assertThat(first.calls(PUBLISH)).isOne();
    }

    @Test
    void streamsFollowTheLeaderAndLoseNothing() {
        firstLeaderService.setLeader("");
        try (Producer producer = client.producer(TOPIC);
                Consumer consumer = client.consumer(ConsumerConfig.alone(TOPIC).build())) {
            send(producer, 0, 10);
            poll(consumer, 10);
            firstLeaderService.setLeader(third.address());
            await().until(() -> third.calls(PUBLISH) == 1 && third.calls(CONSUME) == 1);
            send(producer, 10, 20);
            firstLeaderService.setLeader(second.address());
            await().until(() -> second.calls(PUBLISH) == 1 && second.calls(CONSUME) == 1);
            send(producer, 20, 30);
            poll(consumer, 20);
        }
        assertStored(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOT_LEADER", "SHUTTING_DOWN"})
    void streamReopensBeforeTheAdvisedDelayInAFailover(String reason) {
        firstLeaderService.setLeader("");
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 1);
            broker.breakStreams(FakeErrors.of(Status.UNAVAILABLE, reason, Map.of(), Duration.ofHours(1)));
            send(producer, 1, 2);
        }
        assertStored(2);
    }

    @Test
    void newLeaderEndsTheRetryDelayThatTheOldOneAdvised() {
        firstLeaderService.setLeader("");
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 1);
            broker.breakStreams(FakeErrors.of(Status.RESOURCE_EXHAUSTED, "DISK_FULL", Map.of(), Duration.ofHours(1)));
            firstLeaderService.setLeader(third.address());
            send(producer, 1, 2);
        }
        assertStored(2);
    }

    @Test
    void commitAtAFrozenLeaderIsRepeatedAtTheNewOneBeforeItsDeadline() {
        var silent = new MessageQueueServiceImplBase() {
            @Override
            public void transact(TransactRequest request, StreamObserver<TransactResponse> answer) {}
        };
        firstLeaderService.setLeader("");
        try (FakeServer frozen = FakeServer.start(silent.bindService(), firstLeaderService.bindService());
                FakeServer next = FakeServer.start(committing());
                MqClient patient = MqClient.forAddresses(List.of(frozen.address()))
                        .deadline(Duration.ofHours(1))
                        .build()) {
            CompletableFuture<Void> commit = CompletableFuture.runAsync(transactionOf(patient)::commit);
            await().until(() -> frozen.calls("Transact") == 1);

            firstLeaderService.setLeader(next.address());

            assertThat(commit).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    @Test
    void producerSwitchesFromUnresponsiveLeaderToNewLeader() {
        firstLeaderService.setLeader(third.address());
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 10);
            broker.holdResponses();
            var inDoubt = producer.send(Message.of("m10"));
            await().until(() -> broker.framesSeen() == 11);

            firstLeaderService.setLeader("");

            await().until(() -> first.calls(PUBLISH) == 1);
            broker.releaseResponses();
            assertThat(inDoubt.join().offset()).isEqualTo(10);
        }
        assertStored(11);
    }

    @Test
    void usesBootstrapServerIfLeaderIsUnreachable() {
        try (DeadAddress dead = new DeadAddress()) {
            firstLeaderService.setLeader(dead.toString());
            try (Producer producer = client.producer(TOPIC)) {
                send(producer, 0, 10);
            }
        }
        assertThat(first.calls(PUBLISH)).isOne();
    }

    @Test
    void streamsFallBackToBootstrapServerWhenLeaderStops() {
        firstLeaderService.setLeader(third.address());
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 10);
            third.close();
            send(producer, 10, 20);
        }
        assertThat(first.calls(PUBLISH)).isOne();
        assertStored(20);
    }

    @Test
    @Tag("slow")
    void switchesToNextServerWhenHeartbeatsStop() {
        firstLeaderService.setLeader("");
        secondLeaderService.setLeader("");
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 10);
            firstLeaderService.announceHeartbeatInterval(Duration.ofMillis(50));
            await().until(() -> second.calls(PUBLISH) == 1);
            send(producer, 10, 20);
        }
        assertStored(20);
    }

    @Test
    void switchesToNextServerWhenTheFirstIsCutOffFromTheLeader() {
        secondLeaderService.setLeader(third.address());
        try (Producer producer = client.producer(TOPIC)) {
            // A stream that was abandoned at the second server may fence the new one, which then reconnects.
            await().until(() -> third.calls(PUBLISH) >= 1);
            send(producer, 0, 10);
        }
        assertStored(10);
    }

    @Test
    void clientWithADirectConnectionAlsoLeavesAServerThatIsCutOffFromTheLeader() {
        try (FakeServer cutOff = FakeServer.start(committing(), firstLeaderService.bindService());
                FakeServer leader = FakeServer.start(committing());
                MqClient connected = MqClient.forAddresses(List.of(cutOff.address(), second.address()))
                        .build()) {
            firstLeaderService.setLeader(leader.address());
            await().until(() -> {
                transactionOf(connected).commit();
                return leader.calls("Transact") > 0;
            });

            firstLeaderService.clearLeader();

            await().atMost(Duration.ofSeconds(30)).until(() -> second.calls("WatchLeader") == 1);
        }
    }

    @Test
    void streamsUseBootstrapServerWhileThereIsNoLeader() {
        try (Producer producer = client.producer(TOPIC)) {
            send(producer, 0, 10);
        }
        assertThat(first.calls(PUBLISH)).isOne();
    }

    @Test
    void eachPartitionIsRoutedToItsShardLeader() {
        broker.createTopic("spread", 3);
        broker.partitionShards = List.of(1, 0, 2);
        firstLeaderService.setShardLeaders(List.of("", second.address(), third.address()));
        try (Producer producer = client.producer("spread")) {
            sendToEach(producer, 3, 0);
            assertThat(List.of(first.calls(PUBLISH), second.calls(PUBLISH), third.calls(PUBLISH)))
                    .containsExactly(1, 1, 1);
            firstLeaderService.setShardLeaders(List.of("", third.address(), third.address()));
            await().until(() -> third.calls(PUBLISH) == 2);
            sendToEach(producer, 3, 1);
        }
        for (int partition = 0; partition < 3; partition++) {
            assertThat(broker.log("spread", partition).payloads()).containsExactly("m0", "m1");
        }
    }

    @Test
    void callbacksOfDifferentShardsRunOneAtATime() {
        broker.createTopic("spread", 2);
        broker.partitionShards = List.of(0, 1);
        firstLeaderService.setShardLeaders(List.of("", second.address()));
        AtomicInteger started = new AtomicInteger();
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (Producer producer = client.producer("spread")) {
            sendToEach(producer, 2, 0);
            for (int partition = 0; partition < 2; partition++) {
                producer.send(Message.of("m").toPartition(partition), (published, failure) -> {
                    started.incrementAndGet();
                    release.join();
                });
            }
            try {
                await().during(Duration.ofMillis(300)).until(() -> started.get() == 1);
            } finally {
                release.complete(null);
            }
            producer.flush();
        }
        assertThat(started).hasValue(2);
    }

    /** One server leads two shards, so the streams of both shards share one connection. */
    @Test
    void bothShardStreamsFailOverWhenTheirSharedLeaderStops() {
        broker.createTopic("spread", 3);
        broker.partitionShards = List.of(0, 1, 2);
        firstLeaderService.setShardLeaders(List.of("", third.address(), third.address()));
        try (Producer producer = client.producer("spread")) {
            sendToEach(producer, 3, 0);
            await().until(() -> third.calls(PUBLISH) == 2);
            third.close();
            sendToEach(producer, 3, 1);
        }
        assertThat(first.calls(PUBLISH)).isGreaterThanOrEqualTo(3);
    }

    private static void sendToEach(Producer producer, int partitions, int number) {
        for (int partition = 0; partition < partitions; partition++) {
            assertThat(producer.send(Message.of("m" + number).toPartition(partition))
                            .join()
                            .offset())
                    .isEqualTo(number);
        }
    }

    /** Streams with the same producer id fence each other, so a producer's stream to each shard needs its own id. */
    @Test
    void producerHasADifferentIdInEachShard() {
        assertThat(ShardPipelines.producerIdForShard(42, 0)).isEqualTo(42);
        assertThat(ShardPipelines.producerIdForShard(0, 3)).isZero();
        assertThat(IntStream.range(0, 64).mapToObj(shard -> ShardPipelines.producerIdForShard(42, shard)))
                .doesNotHaveDuplicates()
                .doesNotContain(0L);
        assertThat(ShardPipelines.producerIdForShard(42, 3)).isEqualTo(ShardPipelines.producerIdForShard(42, 3));
    }
}
