package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import io.mq.client.StartFrom;
import io.mq.client.TopicPartition;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.Assigned;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Credit;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.FetchRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.Message;
import io.mq.proto.PeekRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.Release;
import io.mq.proto.Revoked;
import io.mq.proto.SeekRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the documented consumer behavior at each node, whether or not that node is a leader. Each test acts on one node
 * and verifies the results through the next node.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsumersContract {

    static final int PARTITIONS = 6;

    Servers servers;

    /** The name of the current test's topic and group. */
    String name;

    private int tests;

    abstract Servers start(Path directory) throws IOException;

    @BeforeAll
    void startServers(@TempDir Path directory) throws IOException {
        servers = start(directory);
    }

    @AfterAll
    void killServers() throws IOException {
        servers.close();
    }

    @BeforeEach
    void createTopic() {
        name = "test-" + tests++;
        servers.client(tests).createTopic(name, PARTITIONS);
    }

    IntStream nodes() {
        return IntStream.range(0, servers.count());
    }

    void publish(int node, int partition) {
        servers.client(node)
                .calls()
                .publish(PublishRequest.newBuilder()
                        .setTopic(name)
                        .setPartition(partition)
                        .setPayload(ByteString.copyFromUtf8("hello"))
                        .build());
    }

    void publishToEach(int node, int count) {
        IntStream.range(0, count * PARTITIONS).forEach(i -> publish(node, i % PARTITIONS));
    }

    private SubscribeRequest.Builder alone() {
        return SubscribeRequest.newBuilder().setTopic(name);
    }

    RecordingCall<SubscribeRequest, Message> subscribe(int node, String consumer) {
        return RecordingCall.subscribe(
                servers.client(node), alone().setConsumerGroup(name).setConsumerId(consumer));
    }

    private RecordingCall<ConsumeRequest, ConsumeResponse> consume(int node) {
        return RecordingCall.consume(
                servers.client(node), ConsumeInit.newBuilder().addTopics(name).setConsumerGroup(name));
    }

    private static ConsumeRequest credit(int messages) {
        return ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setMessages(messages).setBytes(1 << 20))
                .build();
    }

    private ConsumeRequest commit(int partition, long generation, long offset) {
        return ConsumeRequest.newBuilder()
                .setCommit(ConsumeCommit.newBuilder()
                        .setTopic(name)
                        .setPartition(partition)
                        .setGeneration(generation)
                        .setOffset(offset))
                .build();
    }

    long commitOffset(int node, long offset) {
        return servers.client(node)
                .calls()
                .commitOffset(CommitOffsetRequest.newBuilder()
                        .setTopic(name)
                        .setConsumerGroup(name)
                        .setOffset(offset)
                        .build())
                .getCommittedOffset();
    }

    DescribeConsumerGroupResponse describe(int node, String group) {
        return servers.client(node)
                .calls()
                .describeConsumerGroup(DescribeConsumerGroupRequest.newBuilder()
                        .setConsumerGroup(group)
                        .build());
    }

    private void seekToEarliest(int node) {
        servers.client(node)
                .calls()
                .seek(SeekRequest.newBuilder()
                        .setTopic(name)
                        .setConsumerGroup(name)
                        .setTo(StartPosition.newBuilder().setEarliest(true))
                        .build());
    }

    static <M> void assertOffsetsOfEachPartition(
            List<M> messages, Function<M, Integer> partition, Function<M, Long> offset, Long... expected) {
        assertThat(messages.stream()
                        .collect(Collectors.groupingBy(partition, Collectors.mapping(offset, Collectors.toList())))
                        .values())
                .hasSize(PARTITIONS)
                .containsOnly(List.of(expected));
    }

    static List<ConsumedMessage> poll(int count, Consumer... consumers) {
        List<ConsumedMessage> messages = new ArrayList<>();
        soon().untilAsserted(() -> {
            Stream.of(consumers).forEach(consumer -> messages.addAll(consumer.poll(Duration.ZERO)));
            assertThat(messages).hasSizeGreaterThanOrEqualTo(count);
        });
        return messages;
    }

    static void awaitEqualShares(Consumer first, Consumer second) {
        soon().until(() -> {
            assertThat(poll(0, first, second)).isEmpty();
            return first.assignment().size() == PARTITIONS / 2
                    && second.assignment().size() == PARTITIONS / 2;
        });
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void subscriberReceivesInOrderAndAppearsInGroupDescription(int node) throws Exception {
        publishToEach(node + 1, 1);
        try (var member = subscribe(node, "a")) {
            publishToEach(node + 1, 2);

            assertOffsetsOfEachPartition(
                    member.atLeast(3 * PARTITIONS), Message::getPartition, Message::getOffset, 0L, 1L, 2L);
            soon().untilAsserted(() -> assertThat(describe(node + 1, name).getPartitionsList())
                    .extracting(GroupPartition::getPosition)
                    .containsOnly(3L));
            assertThat(servers.rest(node + 1).get("/api/v1/groups/" + name).body())
                    .contains(
                            "\"consumerId\":\"a\"", "\"client\":\"127.0.0.1:", "\"ackMode\":\"LOG\"", "\"createdAt\"");
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void uncommittedMessageIsRedeliveredToNextMember(int node) {
        publish(node, 0);
        publish(node, 0);
        try (var first = subscribe(node, "a")) {
            first.atLeast(2);
            commitOffset(node, 1);
        }
        try (var second = subscribe(node + 1, "b")) {
            assertThat(second.atLeast(1).get(0))
                    .returns(1L, Message::getOffset)
                    .returns(2, Message::getDeliveryAttempt);
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void duplicateConsumerIdOrTopicDeletionAbortsSubscription(int node) {
        publish(node, 0);
        var first = subscribe(node, "a");
        first.atLeast(1);
        var second = subscribe(node + 1, "a");
        second.atLeast(1);
        assertThat(first.awaitEnd().getCode()).isEqualTo(Code.ABORTED);

        servers.client(node)
                .calls()
                .deleteTopic(DeleteTopicRequest.newBuilder().setName(name).build());

        assertThat(second.awaitEnd().getCode()).isEqualTo(Code.ABORTED);
        assertThat(subscribe(node + 1, "b").awaitEnd().getCode()).isEqualTo(Code.NOT_FOUND);
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void seekRedeliversAndIsNotUndoneByALateCommit(int node) {
        publish(node, 0);
        try (var member = subscribe(node, "a")) {
            member.atLeast(1);
            seekToEarliest(node + 1);
            assertThat(member.atLeast(2))
                    .extracting(Message::getDeliveryAttempt)
                    .containsExactly(1, 2);
            assertThat(commitOffset(node, 1)).isEqualTo(1);
        }
        soon().until(() -> describe(node, name).getMembersCount() == 0);
        seekToEarliest(node + 1);

        assertThatThrownBy(() -> commitOffset(node, 1)).hasMessageStartingWith("ABORTED");
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void grouplessConsumerReadsOnePartitionOrAllIncludingNewOnes(int node) {
        publishToEach(node, 1);
        try (var one = RecordingCall.subscribe(servers.client(node), alone().setPartition(4));
                var all = RecordingCall.consume(
                        servers.client(node),
                        ConsumeInit.newBuilder()
                                .addTopics(name)
                                .setStart(StartPosition.newBuilder().setLatest(true)))) {
            all.send(credit(100));
            servers.client(node + 1)
                    .calls()
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName(name)
                            .setPartitions(PARTITIONS + 1)
                            .build());
            all.atLeast(PARTITIONS + 1, ConsumeResponse::hasAssigned);
            publish(node, PARTITIONS);

            assertThat(all.atLeast(1, ConsumeResponse::hasBatches))
                    .extracting(response -> response.getBatches().getPartition())
                    .containsExactly(PARTITIONS);
            assertThat(one.atLeast(1)).extracting(Message::getPartition).containsExactly(4);
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void allPartitionsOfAStreamShareOneCredit(int node) {
        publishToEach(node, 1);
        try (var member = consume(node)) {
            Assigned any = member.atLeast(PARTITIONS, ConsumeResponse::hasAssigned)
                    .get(0)
                    .getAssigned();
            member.send(credit(2));
            member.atLeast(2, ConsumeResponse::hasBatches);
            member.send(commit(any.getPartition(), any.getGeneration(), 0));
            member.atLeast(1, ConsumeResponse::hasCommitted);
            assertThat(member.atLeast(2, ConsumeResponse::hasBatches)).hasSize(2);

            member.send(credit(100));

            assertThat(member.atLeast(PARTITIONS, ConsumeResponse::hasBatches)).hasSize(PARTITIONS);
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void commitIsAcceptedBeforePartitionReleaseAndFencedAfterIt(int node) {
        publishToEach(node, 1);
        try (var first = consume(node)) {
            first.send(credit(100));
            first.atLeast(PARTITIONS, ConsumeResponse::hasBatches);
            try (var second = consume(node + 1)) {
                Revoked revoked =
                        first.atLeast(1, ConsumeResponse::hasRevoked).get(0).getRevoked();
                ConsumeRequest commit = commit(revoked.getPartition(), revoked.getGeneration(), 1);
                first.send(commit);
                first.send(ConsumeRequest.newBuilder()
                        .setRelease(Release.newBuilder()
                                .setTopic(name)
                                .setPartition(revoked.getPartition())
                                .setGeneration(revoked.getGeneration()))
                        .build());

                assertThat(second.atLeast(1, ConsumeResponse::hasAssigned)
                                .get(0)
                                .getAssigned()
                                .getOffset())
                        .isEqualTo(1);
                first.send(commit);
                assertThat(first.atLeast(2, ConsumeResponse::hasCommitted))
                        .extracting(
                                response -> response.getCommitted().getFailed().getReason())
                        .containsExactly("", "COMMIT_FENCED");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void acknowledgedMessageIsReadableAtAnotherNode(int node) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            publish(node + 1, partition);

            assertThat(servers.rest(node)
                            .get("/api/v1/topics/%s/partitions/%d/messages/0".formatted(name, partition))
                            .body())
                    .isEqualTo("hello");
            assertThat(servers.client(node)
                            .calls()
                            .fetch(FetchRequest.newBuilder()
                                    .setTopic(name)
                                    .setPartition(partition)
                                    .build())
                            .getBatchesList())
                    .hasSize(1);
            assertThat(servers.client(node)
                            .calls()
                            .peek(PeekRequest.newBuilder()
                                    .setTopic(name)
                                    .setPartition(partition)
                                    .build())
                            .getMessagesList())
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void javaConsumersRebalanceWithoutRedeliveryAndCanSeek(int node) {
        publishToEach(node, 1);
        ConsumerConfig config = ConsumerConfig.group(name, name).build();
        try (MqClient client = servers.javaClient(node);
                Consumer first = client.consumer(config)) {
            poll(PARTITIONS, first);
            try (Consumer second = client.consumer(config)) {
                awaitEqualShares(first, second);
                publishToEach(node, 1);
                assertOffsetsOfEachPartition(
                        poll(PARTITIONS, first, second), ConsumedMessage::partition, ConsumedMessage::offset, 1L);
                first.commitSync();
                second.commitSync();
                assertThat(describe(node + 1, name).getLag()).isZero();

                first.seek(first.assignment().iterator().next(), StartFrom.earliest())
                        .join();

                assertThat(poll(2, first, second))
                        .extracting(ConsumedMessage::offset)
                        .containsExactly(0L, 1L);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void javaConsumerWithLowCreditMissesNothingAfterPauseAndResume(int node) {
        String other = name + "-other";
        servers.client(node + 1).createTopic(other, 1);
        try (MqClient client = servers.javaClient(node);
                Consumer consumer = client.consumer(
                        ConsumerConfig.alone(name, other).credit(200, 2).build())) {
            soon().until(() ->
                    poll(0, consumer).isEmpty() && consumer.assignment().size() == PARTITIONS + 1);
            consumer.pause(new TopicPartition(name, 0));
            publishToEach(node, 3);
            List<ConsumedMessage> messages = poll(3 * (PARTITIONS - 1), consumer);

            consumer.resume(new TopicPartition(name, 0));

            messages.addAll(poll(3, consumer));
            assertOffsetsOfEachPartition(messages, ConsumedMessage::partition, ConsumedMessage::offset, 0L, 1L, 2L);
            servers.client(node).publish(other, "hello");
            assertThat(poll(1, consumer)).extracting(ConsumedMessage::topic).containsExactly(other);
        }
    }
}
