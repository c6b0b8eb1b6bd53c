package io.mq.system.released;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.ListConsumerGroupsRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PartitionDescription;
import io.mq.proto.PartitionSequence;
import io.mq.proto.PeekRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.TopicConfig;
import io.mq.proto.TopicDescription;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Reads all of a server's stored data through its APIs. */
final class Contents {

    private static final int MESSAGE_BYTES_MAX = 32 << 20;

    /** Longer payloads are recorded as their size and checksum. */
    private static final int SHOWN_BYTES_MAX = 40;

    /** The fields of a message that are recorded only if they are set. */
    private static final List<String> RARE_FIELDS = List.of("create_time", "null_payload", "header_list");

    private final MessageQueueServiceBlockingStub calls;
    private final Promises found = new Promises();

    private Contents(MessageQueueServiceBlockingStub calls) {
        this.calls = calls;
    }

    /** Reads an otherwise idle server. As a side effect, this increments the epochs of the idempotent producers. */
    static Promises read(Addresses node) throws IOException, InterruptedException, StatusException, TimeoutException {
        ManagedChannel channel = NettyChannelBuilder.forTarget(node.grpc())
                .usePlaintext()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
        try {
            Contents contents = new Contents(MessageQueueServiceGrpc.newBlockingStub(channel));
            contents.addTopics(node.url());
            contents.addGroups();
            contents.addProducers(channel);
            QueuesAndUsers.read(node.url(), contents.found);
            if (contents.found.lines("topics").contains(SchedulesAndTimeLimits.scheduledTopic(0))) {
                SchedulesAndTimeLimits.read(node.url(), contents.found);
                OldQueueRules.read(node.url(), contents.found);
            }
            for (String path : List.of("transactions", "groups/callers-0", "groups/callers-1")) {
                RestValues.add(node.url(), "GET /api/v1/" + path, "", contents.found);
            }
            return contents.found;
        } finally {
            channel.shutdownNow();
        }
    }

    private void addTopics(String url) throws IOException, InterruptedException {
        List<String> names = calls.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                .map(topic -> topic.getName())
                .toList();
        found.add("topics", names);
        for (String name : names) {
            if (name.startsWith("prices-")) {
                CompactionAndJobs.awaitCompacted(url, name, CompactionAndJobs.KEPT);
            }
            TopicDescription topic = calls.describeTopic(
                            DescribeTopicRequest.newBuilder().setName(name).build())
                    .getTopic();
            found.add(
                    "topic " + name,
                    List.of(
                            "id " + topic.getId(),
                            "created at " + instant(topic.getCreatedAt()),
                            "config " + config(topic.getConfig()),
                            "partitions " + topic.getPartitionsCount()));
            topic.getConfig()
                    .getAllFields()
                    .forEach((field, value) -> found.add("topic " + name, List.of(text(field, value))));
            // Do not record the messages of topics named "later-…". Each has a schedule, or a message that becomes due
            // a year after the release was recorded, so the topic's content changes with time.
            if (!name.startsWith("later-")) {
                topic.getPartitionsList().forEach(partition -> addMessages(name, partition));
            }
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        return TextFormat.printer().printFieldToString(field, value).strip().replaceAll("\\s+", " ");
    }

    /** Returns the settings of 0.2.0 on one line, as the recordings before 0.5.0 have them. */
    private static String config(TopicConfig config) {
        return Stream.of(
                        config.hasRetention()
                                ? "retention " + config.getRetention().getSeconds() + "s"
                                : "",
                        config.hasRetentionBytes() ? "retention_bytes " + config.getRetentionBytes() : "",
                        config.hasMessageBytesMax() ? "message_bytes_max " + config.getMessageBytesMax() : "",
                        config.hasValidateCompressed() ? "validate_compressed " + config.getValidateCompressed() : "")
                .filter(setting -> !setting.isEmpty())
                .toList()
                .toString();
    }

    private void addMessages(String topic, PartitionDescription partition) {
        String heading = "partition %s/%d".formatted(topic, partition.getPartition());
        found.add(heading, List.of("from %d to %d".formatted(partition.getStartOffset(), partition.getEndOffset())));
        long next = partition.getStartOffset();
        while (next < partition.getEndOffset()) {
            List<Message> messages = calls.peek(PeekRequest.newBuilder()
                            .setTopic(topic)
                            .setPartition(partition.getPartition())
                            .setFrom(StartPosition.newBuilder().setOffset(next))
                            .build())
                    .getMessagesList();
            if (messages.isEmpty()) {
                throw new IllegalStateException("%s has no message at offset %d".formatted(heading, next));
            }
            found.add(heading, messages.stream().map(Contents::message).toList());
            next = messages.getLast().getOffset() + 1;
        }
    }

    private static String message(Message message) {
        return "%d %s%s %s %s%s"
                .formatted(
                        message.getOffset(),
                        instant(message.getTimestamp()),
                        message.hasKey()
                                ? " key '%s'".formatted(message.getKey().toStringUtf8())
                                : "",
                        new TreeMap<>(message.getHeadersMap()),
                        payload(message.getPayload()),
                        message.getAllFields().entrySet().stream()
                                .filter(field ->
                                        RARE_FIELDS.contains(field.getKey().getName()))
                                .map(field -> " " + text(field.getKey(), field.getValue()))
                                .collect(Collectors.joining()));
    }

    private static String payload(ByteString payload) {
        if (payload.size() <= SHOWN_BYTES_MAX) {
            return "'%s'".formatted(payload.toStringUtf8());
        }
        CRC32C crc = new CRC32C();
        crc.update(payload.asReadOnlyByteBuffer());
        return "%d bytes, CRC32C %08x".formatted(payload.size(), crc.getValue());
    }

    private static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }

    private void addGroups() {
        List<String> names = calls.listConsumerGroups(ListConsumerGroupsRequest.getDefaultInstance())
                .getConsumerGroupsList();
        found.add("groups", names);
        for (String name : names) {
            List<GroupPartition> partitions = calls.describeConsumerGroup(DescribeConsumerGroupRequest.newBuilder()
                            .setConsumerGroup(name)
                            .build())
                    .getPartitionsList();
            found.add(
                    "group " + name,
                    partitions.stream()
                            .filter(GroupPartition::hasCommittedOffset)
                            .map(Contents::committed)
                            .toList());
        }
    }

    private static String committed(GroupPartition partition) {
        return "%s/%d at %d, noted '%s', %s"
                .formatted(
                        partition.getTopic(),
                        partition.getPartition(),
                        partition.getCommittedOffset(),
                        partition.getMetadata(),
                        instant(partition.getCommittedAt()));
    }

    /**
     * Records the epoch and sequence numbers of each idempotent producer. The server reports them only when the
     * producer opens a stream, so this method increments the epochs.
     */
    private void addProducers(ManagedChannel channel) throws InterruptedException, StatusException, TimeoutException {
        for (StoredData.RecordedProducer producer : StoredData.PRODUCERS) {
            try (ProducerStream stream = new ProducerStream(channel, producer.topic(), producer.id())) {
                String heading = "producer %d in %s".formatted(producer.id(), producer.topic());
                found.add(heading, List.of("epoch " + stream.ready().getProducerEpoch()));
                for (PartitionSequence next : stream.ready().getNextSequencesList()) {
                    found.add(
                            heading,
                            List.of("partition %d goes on with %d; its last message is at %d"
                                    .formatted(
                                            next.getPartition(),
                                            next.getNextSequence(),
                                            stream.repeatLast(next)
                                                    .getDuplicate()
                                                    .getBaseOffset())));
                }
            }
        }
    }
}
