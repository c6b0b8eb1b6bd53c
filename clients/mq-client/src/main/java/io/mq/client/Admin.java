package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.support.Times;
import io.mq.proto.AlterConsumerGroupRequest;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.AlterTopicResponse;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.CommitOffsetResponse;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.CreateTopicResponse;
import io.mq.proto.DeleteConsumerGroupRequest;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.ExplainDeliveryRequest;
import io.mq.proto.FetchOffsetsRequest;
import io.mq.proto.ListConsumerGroupsRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.PauseConsumerGroupRequest;
import io.mq.proto.PlanRequest;
import io.mq.proto.PruneConsumerGroupsRequest;
import io.mq.proto.PurgeConsumerGroupRequest;
import io.mq.proto.PurgeTopicRequest;
import io.mq.proto.ResumeConsumerGroupRequest;
import io.mq.proto.SeekRequest;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Manages topics and consumer groups. Obtain an instance from {@link MqClient#admin}.
 *
 * <p>All methods return immediately. The returned future completes on a callback thread within the client's deadline,
 * either with the result or with an {@link MqException}.
 *
 * <p>Thread-safe.
 */
public final class Admin {

    private final Connection connection;

    Admin(Connection connection) {
        this.connection = connection;
    }

    /**
     * Creates a topic. If the topic already exists, the call compares only what it states, and fails with {@code
     * TOPIC_EXISTS} if that differs.
     *
     * @param partitions the number of partitions; 0 means 1 for a new topic, and any number for an existing one.
     *     Messages are ordered only within a partition.
     */
    public CompletableFuture<TopicInfo> createTopic(String name, int partitions, TopicSettings settings) {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setConfig(settings.toProto())
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getCreateTopicMethod(), request)
                .thenApply(CreateTopicResponse::getTopic)
                .thenApply(TopicInfo::of);
    }

    /** Creates a topic with the broker's default settings. */
    public CompletableFuture<TopicInfo> createTopic(String name, int partitions) {
        return createTopic(name, partitions, TopicSettings.NONE);
    }

    /** Returns a topic's settings, and the offsets and size of each of its partitions. */
    public CompletableFuture<TopicInfo> describeTopic(String name) {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName(name).build();
        return Unary.call(connection, MessageQueueServiceGrpc.getDescribeTopicMethod(), request)
                .thenApply(response -> TopicInfo.of(response.getTopic()));
    }

    /**
     * Lists the topics whose names start with {@code prefix}.
     *
     * @param pageToken the {@link Page#nextToken} of the previous page, or an empty string for the first page
     */
    public CompletableFuture<Page<TopicSummary>> listTopics(String prefix, String pageToken) {
        ListTopicsRequest request = ListTopicsRequest.newBuilder()
                .setNamePrefix(prefix)
                .setPageToken(pageToken)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getListTopicsMethod(), request)
                .thenApply(response -> Page.of(
                        response.getTopicsList().stream().map(TopicSummary::of).toList(), response.getNextPageToken()));
    }

    /**
     * Adds partitions to a topic or changes its settings. Settings that are empty keep their current values.
     *
     * <p>Adding partitions moves keys, so it fails with {@code KEYS_WOULD_MOVE} while that would break their order or
     * their tombstones.
     *
     * @param partitions the new number of partitions, which cannot be lower than the current number; empty for no
     *     change
     */
    public CompletableFuture<TopicInfo> alterTopic(String name, OptionalInt partitions, TopicSettings settings) {
        return alterTopic(alterTopicRequest(name, partitions, settings));
    }

    /** Returns the plan of {@link #alterTopic(String, OptionalInt, TopicSettings)}. */
    public CompletableFuture<Plan<TopicInfo>> planAlterTopic(
            String name, OptionalInt partitions, TopicSettings settings) {
        AlterTopicRequest request = alterTopicRequest(name, partitions, settings);
        return Plan.of(
                connection,
                plan -> PlanRequest.newBuilder()
                        .setAlterTopic(request.toBuilder().setPlan(plan)),
                plan -> alterTopic(request.toBuilder().setPlan(plan).build()));
    }

    private static AlterTopicRequest alterTopicRequest(String name, OptionalInt partitions, TopicSettings settings) {
        return AlterTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions.orElse(0))
                .setConfig(settings.toProto())
                .build();
    }

    private CompletableFuture<TopicInfo> alterTopic(AlterTopicRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getAlterTopicMethod(), request)
                .thenApply(AlterTopicResponse::getTopic)
                .thenApply(TopicInfo::of);
    }

    /** Deletes a topic, its messages, and all offsets that groups have committed for it. */
    public CompletableFuture<Void> deleteTopic(String name) {
        return deleteTopic(deleteTopicRequest(name));
    }

    /** Returns the plan of {@link #deleteTopic(String)}. */
    public CompletableFuture<Plan<Void>> planDeleteTopic(String name) {
        DeleteTopicRequest request = deleteTopicRequest(name);
        return Plan.of(
                connection,
                plan -> PlanRequest.newBuilder()
                        .setDeleteTopic(request.toBuilder().setPlan(plan)),
                plan -> deleteTopic(request.toBuilder().setPlan(plan).build()));
    }

    private static DeleteTopicRequest deleteTopicRequest(String name) {
        return DeleteTopicRequest.newBuilder().setName(name).build();
    }

    private CompletableFuture<Void> deleteTopic(DeleteTopicRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getDeleteTopicMethod(), request)
                .thenApply(response -> null);
    }

    /**
     * Deletes a topic's messages for all groups. Scheduled messages are kept, and offsets are not reused. A call that
     * fails may have purged some of the partitions.
     *
     * @param partition the partition to purge, or empty for all partitions
     */
    public CompletableFuture<Purged> purgeTopic(String topic, OptionalInt partition, PurgeOptions options) {
        return purge(purgeRequest(topic, partition, options));
    }

    /**
     * Like {@link #purgeTopic}, but deletes only the messages before an offset.
     *
     * @param partition may be empty only if the topic has one partition
     * @param beforeOffset the first offset to keep, at most the partition's end offset
     */
    public CompletableFuture<Purged> trimTopic(
            String topic, OptionalInt partition, long beforeOffset, PurgeOptions options) {
        return purge(purgeRequest(topic, partition, options).setBeforeOffset(beforeOffset));
    }

    /** Like {@link #purgeTopic}, but keeps the messages that the broker accepted at or after {@code beforeTime}. */
    public CompletableFuture<Purged> trimTopic(
            String topic, OptionalInt partition, Instant beforeTime, PurgeOptions options) {
        return purge(purgeRequest(topic, partition, options).setBeforeTime(Times.toProto(beforeTime)));
    }

    private static PurgeTopicRequest.Builder purgeRequest(String topic, OptionalInt partition, PurgeOptions options) {
        PurgeTopicRequest.Builder request = PurgeTopicRequest.newBuilder()
                .setTopic(topic)
                .setDryRun(options.isDryRun())
                .setPlan(options.plan());
        partition.ifPresent(request::setPartition);
        return request;
    }

    private CompletableFuture<Purged> purge(PurgeTopicRequest.Builder request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getPurgeTopicMethod(), request.build())
                .thenApply(Purged::of);
    }

    /**
     * Lists the consumer groups whose names start with {@code prefix}.
     *
     * @param pageToken the {@link Page#nextToken} of the previous page, or an empty string for the first page
     */
    public CompletableFuture<Page<String>> listGroups(String prefix, String pageToken) {
        ListConsumerGroupsRequest request = ListConsumerGroupsRequest.newBuilder()
                .setNamePrefix(prefix)
                .setPageToken(pageToken)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getListConsumerGroupsMethod(), request)
                .thenApply(response ->
                        Page.of(List.copyOf(response.getConsumerGroupsList()), response.getNextPageToken()));
    }

    /** Returns a group's members, partition assignments, lag and settings. */
    public CompletableFuture<GroupInfo> describeGroup(String group) {
        DescribeConsumerGroupRequest request = DescribeConsumerGroupRequest.newBuilder()
                .setConsumerGroup(group)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getDescribeConsumerGroupMethod(), request)
                .thenApply(GroupInfo::of);
    }

    /**
     * Changes a group's settings, and returns all of them. A missing group is created only if the settings state its
     * mode, as {@link GroupSettings#QUEUE} does. Otherwise the call fails with {@code GROUP_NOT_FOUND}.
     */
    public CompletableFuture<GroupSettings> alterGroup(String group, GroupSettings settings) {
        return alterGroup(group, settings, List.of());
    }

    /**
     * Like {@link #alterGroup(String, GroupSettings)}, but adds topics, and creates a missing group. It starts at the
     * oldest message of each added topic. If an added topic has {@link TopicSettings#keepUnsettled} set, it retains
     * messages for the group from now on, even before a worker connects.
     */
    public CompletableFuture<GroupSettings> alterGroup(String group, GroupSettings settings, List<String> topics) {
        AlterConsumerGroupRequest request = AlterConsumerGroupRequest.newBuilder()
                .setConsumerGroup(group)
                .setSettings(settings.toProto())
                .addAllTopics(topics)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getAlterConsumerGroupMethod(), request)
                .thenApply(GroupSettings::new);
    }

    /** Stops deliveries until {@link #resumeGroup}. The consumers stay connected, and can finish what they hold. */
    public CompletableFuture<GroupInfo.Pause> pauseGroup(String group) {
        return pause(PauseConsumerGroupRequest.newBuilder().setConsumerGroup(group));
    }

    /** Like {@link #pauseGroup(String)}, but the pause ends by itself after a duration of 1 second to 366 days. */
    public CompletableFuture<GroupInfo.Pause> pauseGroup(String group, Duration duration) {
        return pause(
                PauseConsumerGroupRequest.newBuilder().setConsumerGroup(group).setDuration(Times.toProto(duration)));
    }

    private CompletableFuture<GroupInfo.Pause> pause(PauseConsumerGroupRequest.Builder request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getPauseConsumerGroupMethod(), request.build())
                .thenApply(GroupInfo.Pause::of);
    }

    /** Ends a group's pause. Succeeds if the group is not paused. */
    public CompletableFuture<Void> resumeGroup(String group) {
        ResumeConsumerGroupRequest request =
                ResumeConsumerGroupRequest.newBuilder().setConsumerGroup(group).build();
        return Unary.call(connection, MessageQueueServiceGrpc.getResumeConsumerGroupMethod(), request)
                .thenApply(response -> null);
    }

    /** Explains why a message was or was not delivered to a log group or a queue group. */
    public CompletableFuture<Explanation> explain(String topic, String group, MessagePlace place) {
        ExplainDeliveryRequest request = ExplainDeliveryRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setPartition(place.partition())
                .setOffset(place.offset())
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getExplainDeliveryMethod(), request)
                .thenApply(Explanation::of);
    }

    /**
     * Returns a {@link QueueAdmin} for a queue group's statistics, dead letters and unsettled messages in one topic.
     */
    public QueueAdmin queue(String topic, String group) {
        return new QueueAdmin(connection, topic, group);
    }

    /** Returns a {@link ScheduleAdmin} for repeating schedules. */
    public ScheduleAdmin schedules() {
        return new ScheduleAdmin(connection);
    }

    /** Returns a {@link TransactionAdmin} for the XA transactions that are in doubt. */
    public TransactionAdmin transactions() {
        return new TransactionAdmin(connection);
    }

    /** Returns a group's committed offset and lag for each partition of a topic. */
    public CompletableFuture<List<GroupInfo.Progress>> offsets(String topic, String group) {
        FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getFetchOffsetsMethod(), request)
                .thenApply(response -> response.getPartitionsList().stream()
                        .map(GroupInfo.Progress::of)
                        .toList());
    }

    /**
     * Commits an offset for a group without joining the group.
     *
     * @param offset the offset of the <em>next</em> message to read. An offset below the committed offset has no
     *     effect; use {@link #seek} to move back.
     * @return the committed offset after the call
     */
    public CompletableFuture<Long> commit(TopicPartition partition, String group, long offset) {
        CommitOffsetRequest request = CommitOffsetRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setConsumerGroup(group)
                .setOffset(offset)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getCommitOffsetMethod(), request)
                .thenApply(CommitOffsetResponse::getCommittedOffset);
    }

    /**
     * Moves a group's committed offsets forward or backward. The change is atomic for all partitions in the same shard.
     * Fails with {@code GROUP_NOT_FOUND} if the group does not exist.
     *
     * @param partition the partition to move, or empty for all partitions. If the topic has several partitions, a seek
     *     to an offset must name one of them.
     * @param dryRun if true, returns the result without changing anything
     */
    public CompletableFuture<List<Sought>> seek(
            String topic, String group, OptionalInt partition, StartFrom to, boolean dryRun) {
        return seek(topic, group, partition, to, dryRun ? Set.of(SeekOption.DRY_RUN) : Set.of());
    }

    /** Like {@link #seek(String, String, OptionalInt, StartFrom, boolean)}, with further options. */
    public CompletableFuture<List<Sought>> seek(
            String topic, String group, OptionalInt partition, StartFrom to, Set<SeekOption> options) {
        return seek(seekRequest(topic, group, partition, to, options));
    }

    /** Returns the plan of {@link #seek(String, String, OptionalInt, StartFrom, Set)}. */
    public CompletableFuture<Plan<List<Sought>>> planSeek(
            String topic, String group, OptionalInt partition, StartFrom to, Set<SeekOption> options) {
        SeekRequest request = seekRequest(topic, group, partition, to, options);
        return Plan.of(
                connection,
                plan -> PlanRequest.newBuilder().setSeek(request.toBuilder().setPlan(plan)),
                plan -> seek(request.toBuilder().setPlan(plan).build()));
    }

    private static SeekRequest seekRequest(
            String topic, String group, OptionalInt partition, StartFrom to, Set<SeekOption> options) {
        SeekRequest.Builder request = SeekRequest.newBuilder()
                .setTopic(topic)
                .setConsumerGroup(group)
                .setTo(to.toProto())
                .setDryRun(options.contains(SeekOption.DRY_RUN))
                .setSkipUnsettled(options.contains(SeekOption.SKIP_UNSETTLED))
                .setCreate(options.contains(SeekOption.CREATE));
        partition.ifPresent(request::setPartition);
        return request.build();
    }

    private CompletableFuture<List<Sought>> seek(SeekRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getSeekMethod(), request)
                .thenApply(response ->
                        response.getPartitionsList().stream().map(Sought::of).toList());
    }

    /**
     * Drops the unsettled messages of a queue group. They stay in their topics for other groups. Fails with
     * {@code WRONG_ACK_MODE} for a log group; use {@link #seek} instead.
     *
     * @param topic the topic to purge, or empty for all of the group's topics that the caller may see
     */
    public CompletableFuture<Purged> purgeGroup(String group, Optional<String> topic, PurgeOptions options) {
        PurgeConsumerGroupRequest request = PurgeConsumerGroupRequest.newBuilder()
                .setConsumerGroup(group)
                .setTopic(topic.orElse(""))
                .setDryRun(options.isDryRun())
                .setPlan(options.plan())
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getPurgeConsumerGroupMethod(), request)
                .thenApply(Purged::of);
    }

    /** Deletes a group and its committed offsets. Fails with {@code GROUP_HAS_MEMBERS} if the group has members. */
    public CompletableFuture<Void> deleteGroup(String group) {
        return deleteGroup(deleteGroupRequest(group));
    }

    /** Returns the plan of {@link #deleteGroup(String)}. */
    public CompletableFuture<Plan<Void>> planDeleteGroup(String group) {
        DeleteConsumerGroupRequest request = deleteGroupRequest(group);
        return Plan.of(
                connection,
                plan -> PlanRequest.newBuilder()
                        .setDeleteConsumerGroup(request.toBuilder().setPlan(plan)),
                plan -> deleteGroup(request.toBuilder().setPlan(plan).build()));
    }

    private static DeleteConsumerGroupRequest deleteGroupRequest(String group) {
        return DeleteConsumerGroupRequest.newBuilder().setConsumerGroup(group).build();
    }

    private CompletableFuture<Void> deleteGroup(DeleteConsumerGroupRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getDeleteConsumerGroupMethod(), request)
                .thenApply(response -> null);
    }

    /**
     * Deletes the idle groups that the caller may delete, and returns them by name, with those that are protected. A call
     * that fails may have deleted some of them.
     */
    public CompletableFuture<List<IdleGroup>> pruneGroups(PruneOptions options) {
        return pruneGroups(pruneGroupsRequest(options));
    }

    /** Returns the plan of {@link #pruneGroups(PruneOptions)}. */
    public CompletableFuture<Plan<List<IdleGroup>>> planPruneGroups(PruneOptions options) {
        PruneConsumerGroupsRequest request = pruneGroupsRequest(options);
        return Plan.of(
                connection,
                plan -> PlanRequest.newBuilder()
                        .setPruneConsumerGroups(request.toBuilder().setPlan(plan)),
                plan -> pruneGroups(request.toBuilder().setPlan(plan).build()));
    }

    private static PruneConsumerGroupsRequest pruneGroupsRequest(PruneOptions options) {
        return PruneConsumerGroupsRequest.newBuilder()
                .setIdle(Times.toProto(options.idle()))
                .setPrefix(options.prefix())
                .setForce(options.force())
                .setDryRun(options.dryRun())
                .build();
    }

    private CompletableFuture<List<IdleGroup>> pruneGroups(PruneConsumerGroupsRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getPruneConsumerGroupsMethod(), request)
                .thenApply(response ->
                        response.getGroupsList().stream().map(IdleGroup::of).toList());
    }
}
