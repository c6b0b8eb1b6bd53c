package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static io.mq.system.chaos.workload.Calls.millis;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.proto.AckMode;
import io.mq.proto.AlterConsumerGroupRequest;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.ExplainDeliveryRequest;
import io.mq.proto.Explanation;
import io.mq.proto.GroupSettings;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PeekRequest;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.QueueFigures;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.RedriveProgress;
import io.mq.proto.RedriveRequest;
import io.mq.proto.SettleRequest;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.TopicDescription;
import io.mq.system.chaos.workload.Calls;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Test helpers that make the gRPC calls for one queue group and one topic.
 *
 * @param clients supplies the client for each call
 */
record TestQueue(Supplier<TestClient> clients, String topic, String group) {

    /** A duration for leases and delays that must not end during a test. */
    static final long HOUR_MILLIS = 3_600_000;

    /** The maximum number of messages or settlements in one call. */
    static final int CALL_MAX = 1000;

    MessageQueueServiceBlockingStub calls() {
        return clients.get().calls();
    }

    /** Configures the group as a queue group. Its leases last an hour, so they do not expire during a test. */
    void create(GroupSettings.Builder settings) {
        calls().alterConsumerGroup(AlterConsumerGroupRequest.newBuilder()
                .setConsumerGroup(group)
                .setSettings(settings.setAckMode(AckMode.QUEUE).setLease(millis(HOUR_MILLIS)))
                .build());
    }

    static PublishRequest.Builder keyed(String key) {
        return PublishRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setPayload(ByteString.copyFromUtf8("job"));
    }

    /** Publishes to the first partition. */
    void publish(PublishRequest.Builder message) {
        calls().publish(message.setTopic(topic).setPartition(0).build());
    }

    /** Returns a batch of one-byte messages without keys. */
    static PublishBatchRequest.Builder batch(int count) {
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
        return PublishBatchRequest.newBuilder()
                .setBatch(Calls.toProto(RecordBatch.of(Collections.nCopies(count, record))));
    }

    void publish(int partition, PublishBatchRequest.Builder batch) {
        calls().publishBatch(batch.setTopic(topic).setPartition(partition).build());
    }

    /** Receives as a new consumer, waiting up to one second. */
    List<Message> receive() {
        return calls().receive(ReceiveRequest.newBuilder()
                        .setTopic(topic)
                        .setConsumerGroup(group)
                        .setConsumerId("worker-" + System.nanoTime())
                        .setMessagesMax(CALL_MAX)
                        .setWait(millis(1000))
                        .setLease(millis(HOUR_MILLIS))
                        .build())
                .getMessagesList();
    }

    /** Receives exactly {@code count} messages. */
    List<Message> receive(int count) {
        return receive(count, some -> {});
    }

    /** Receives exactly {@code count} messages, and settles them as they arrive. */
    List<Message> work(int count, Action action) {
        return receive(count, some -> settle(some, action));
    }

    private List<Message> receive(int count, Consumer<List<Message>> work) {
        List<Message> all = new ArrayList<>();
        while (all.size() < count) {
            List<Message> some = soon().alias("more than %d of %d messages".formatted(all.size(), count))
                    .until(this::receive, got -> !got.isEmpty());
            work.accept(some);
            all.addAll(some);
        }
        assertThat(all.size()).isEqualTo(count);
        return all;
    }

    RecordingCall<ConsumeRequest, ConsumeResponse> consume(int prefetch) {
        return RecordingCall.consume(
                clients.get(),
                ConsumeInit.newBuilder()
                        .addTopics(topic)
                        .setConsumerGroup(group)
                        .setAckMode(AckMode.QUEUE)
                        .setPrefetch(prefetch));
    }

    /** Waits until a stream has delivered at least {@code count} messages, and returns all of them. */
    static List<Message> leased(RecordingCall<ConsumeRequest, ConsumeResponse> stream, int count) {
        return soon().until(
                        () -> stream.atLeast(1).stream()
                                .flatMap(each -> each.getLeased().getMessagesList().stream())
                                .toList(),
                        messages -> messages.size() >= count);
    }

    static Settlement.Builder as(Action action) {
        return Settlement.newBuilder().setAction(action);
    }

    static List<Settlement> settlements(List<Message> messages, Settlement.Builder how) {
        return messages.stream()
                .map(message -> how.setToken(message.getToken()).build())
                .toList();
    }

    List<SettleResult> trySettle(List<Message> messages, Settlement.Builder how) {
        return calls().settle(SettleRequest.newBuilder()
                        .setTopic(topic)
                        .setConsumerGroup(group)
                        .addAllSettlements(settlements(messages, how))
                        .build())
                .getResultsList();
    }

    void settle(List<Message> messages, Action action) {
        settle(messages, as(action));
    }

    /** Settles any number of messages, and asserts that each settlement succeeds. */
    void settle(List<Message> messages, Settlement.Builder how) {
        for (int from = 0; from < messages.size(); from += CALL_MAX) {
            List<Message> some = messages.subList(from, Math.min(messages.size(), from + CALL_MAX));
            assertThat(trySettle(some, how)).hasSameSizeAs(some).noneMatch(SettleResult::hasFailed);
        }
    }

    /** Explains the state of a message in the first partition. */
    Explanation explain(long offset) {
        return calls().explainDelivery(ExplainDeliveryRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setOffset(offset)
                .build());
    }

    RedriveProgress redrive(RedriveRequest.Action action, int perSecond) {
        return calls().redrive(RedriveRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setAction(action)
                .setPerSecond(perSecond)
                .build());
    }

    QueueFigures statistics() {
        return calls().describeConsumerGroup(DescribeConsumerGroupRequest.newBuilder()
                        .setConsumerGroup(group)
                        .build())
                .getQueues(0);
    }

    /** Asserts that the group has no backlog and the given numbers of acked and dead messages. */
    void assertDrained(long acknowledged, long dead) {
        assertThat(statistics())
                .returns(
                        0L,
                        each -> each.getReady()
                                + each.getLeased()
                                + each.getDelayed()
                                + each.getBlocked()
                                + each.getParked())
                .returns(acknowledged, QueueFigures::getAcknowledged)
                .returns(dead, QueueFigures::getDead);
    }

    TopicDescription describeTopic() {
        return calls().describeTopic(
                        DescribeTopicRequest.newBuilder().setName(topic).build())
                .getTopic();
    }

    List<Message> deadLetters(int partition) {
        return calls().peek(PeekRequest.newBuilder()
                        .setTopic(topic + ".dlq")
                        .setPartition(partition)
                        .setMessagesMax(CALL_MAX)
                        .build())
                .getMessagesList();
    }

    /** Returns the sorted message ids, for comparisons that ignore order but not duplicates. */
    static List<String> ids(List<Message> messages) {
        return messages.stream().map(Message::getMessageId).sorted().toList();
    }
}
