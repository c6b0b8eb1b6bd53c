package io.mq.web.representation;

import io.mq.core.broker.group.GroupDescription;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.broker.topic.Page;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.command.SeekCommand.Sought;
import io.mq.core.config.DurationText;
import io.mq.core.delivery.MemberDescription;
import io.mq.core.delivery.StartPosition;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.GroupRecord;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.RetryPolicy;
import io.mq.core.overview.GroupSample;
import io.mq.web.representation.QueueJson.QueueTopic;
import io.mq.web.request.Field;
import io.mq.web.request.Required;
import io.mq.web.request.Within;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The JSON representations of consumer groups. */
public final class GroupJson {

    private GroupJson() {}

    static Long orNull(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }

    /** @param nextPageToken absent on the last page */
    public record GroupList(List<String> groups, List<GroupSummary> summaries, int total, String nextPageToken) {
        public static GroupList of(Page<GroupSample> page, int total) {
            return new GroupList(
                    page.items().stream().map(GroupSample::name).toList(),
                    page.items().stream().map(GroupSummary::of).toList(),
                    total,
                    EnumNames.given(page.nextToken()).orElse(null));
        }
    }

    /** @param lagSeconds the age of the oldest message that the group has not committed or settled */
    public record GroupSummary(
            String name,
            String ackMode,
            String state,
            long members,
            List<String> topics,
            long lag,
            double lagSeconds,
            String trend,
            double consumedPerSecond,
            long leased,
            long delayed,
            long parked,
            long dead) {
        static GroupSummary of(GroupSample group) {
            return new GroupSummary(
                    group.name(),
                    group.kind().name(),
                    EnumNames.of(group.state()),
                    group.members(),
                    group.topics(),
                    group.lag().messages(),
                    group.lag().seconds(),
                    EnumNames.of(group.trend()),
                    OverviewJson.rounded(group.consumedPerSecond()),
                    group.count(DeliveryState.LEASED),
                    group.count(DeliveryState.DELAYED),
                    group.count(DeliveryState.PARKED),
                    group.count(DeliveryState.DEAD));
        }
    }

    public record GroupMember(
            String consumerId, String client, String topic, String joinedAt, List<Integer> partitions) {

        static GroupMember of(MemberDescription member) {
            return new GroupMember(
                    member.consumerId(),
                    member.client(),
                    member.topic(),
                    member.joinedAt().toString(),
                    List.copyOf(member.positions().keySet()));
        }
    }

    /**
     * A group's progress in one partition.
     *
     * @param committedOffset the next offset that the group will read; absent if nothing is committed
     * @param lag the number of retained messages that are not committed
     * @param consumerId the member that the partition is assigned to
     * @param position the next offset that will be sent to this member
     */
    public record PartitionProgress(
            String topic,
            int partition,
            Long committedOffset,
            String metadata,
            String committedAt,
            long endOffset,
            long lag,
            String consumerId,
            Long position,
            Double lagSeconds,
            String trend) {

        static PartitionProgress of(GroupPartition partition, Optional<GroupSample.Partition> sampled) {
            return new PartitionProgress(
                    partition.topic(),
                    partition.partition(),
                    orNull(partition.committed()),
                    partition.metadata(),
                    partition.committedAt().map(Instant::toString).orElse(null),
                    partition.end(),
                    partition.lag(),
                    partition.owner().orElse(null),
                    orNull(partition.position()),
                    sampled.map(each ->
                                    partition.lag() == 0 ? 0 : each.now().lag().seconds())
                            .orElse(null),
                    sampled.map(each -> EnumNames.of(each.trend())).orElse(null));
        }

        static List<PartitionProgress> all(List<GroupPartition> partitions, List<GroupSample.Partition> sampled) {
            Map<Map.Entry<String, Integer>, GroupSample.Partition> byPlace = new HashMap<>();
            sampled.forEach(
                    each -> byPlace.put(Map.entry(each.now().topic(), each.now().partition()), each));
            return partitions.stream()
                    .map(each -> of(each, Optional.ofNullable(byPlace.get(Map.entry(each.topic(), each.partition())))))
                    .toList();
        }
    }

    /** @param problems the conditions that block the group, with their remedies; normally empty */
    public record GroupDetails(
            String group,
            List<GroupMember> members,
            List<PartitionProgress> partitions,
            long lag,
            List<String> problems,
            String ackMode,
            String createdAt,
            GroupConfig settings,
            List<QueueTopic> topics,
            String state,
            Double lagSeconds,
            String trend,
            Double consumedPerSecond) {

        /** @param sampled empty if the group has just been deleted */
        public static GroupDetails of(GroupDescription group, Optional<GroupSample> sampled) {
            Optional<GroupSummary> summary = sampled.map(GroupSummary::of);
            return new GroupDetails(
                    group.group(),
                    group.members().stream().map(GroupMember::of).toList(),
                    PartitionProgress.all(
                            group.partitions(),
                            sampled.map(GroupSample::partitions).orElse(List.of())),
                    group.lag(),
                    group.problems(),
                    group.kind().name(),
                    group.createdAt().map(Instant::toString).orElse(null),
                    GroupConfig.of(group.settings()),
                    group.queues().stream().map(QueueTopic::of).toList(),
                    summary.map(GroupSummary::state).orElse(null),
                    summary.map(each -> group.lag() == 0 ? 0 : each.lagSeconds())
                            .orElse(null),
                    summary.map(GroupSummary::trend).orElse(null),
                    summary.map(GroupSummary::consumedPerSecond).orElse(null));
        }
    }

    /**
     * A group's settings, or an update in which omitted members stay unchanged. A log group has only {@code ackMode}
     * and {@code filter}.
     *
     * @param topics only in an update: topics to add to the group
     */
    public record GroupConfig(
            String ackMode,
            String filter,
            String lease,

            @Within(min = 1, max = GroupSettings.PREFETCH_MAX)
            Integer prefetch,

            @Within(min = 1, max = 10_000) Integer maxAttempts,
            String backoff,
            String backoffMax,
            String afterLastAttempt,
            @Within(min = 1, max = 100) Integer brakePercent,
            List<String> topics) {

        public static GroupConfig of(GroupSettings settings) {
            if (!settings.isQueue()) {
                return new GroupConfig(
                        settings.kind().name(), settings.filter(), null, null, null, null, null, null, null, null);
            }
            RetryPolicy retries = settings.retries();
            return new GroupConfig(
                    settings.kind().name(),
                    settings.filter(),
                    DurationText.format(settings.lease()),
                    settings.prefetch(),
                    retries.maxAttempts(),
                    DurationText.format(retries.backoff()),
                    DurationText.format(retries.backoffMax()),
                    EnumNames.of(retries.afterLastAttempt()),
                    retries.brakePercent(),
                    null);
        }

        public List<String> topicsToAdd() {
            if (topics != null && topics.stream().anyMatch(Objects::isNull)) {
                throw Field.invalid("topics", "must be a list of topic names");
            }
            return topics == null ? List.of() : topics;
        }

        public GroupSettings.Change toChange() {
            return new GroupSettings.Change(
                    Optional.ofNullable(ackMode)
                            .map(text -> EnumNames.read("ackMode", text, GroupRecord.Kind.values())),
                    Optional.ofNullable(filter),
                    span("lease", lease),
                    Optional.ofNullable(prefetch),
                    Optional.ofNullable(maxAttempts),
                    span("backoff", backoff),
                    span("backoffMax", backoffMax),
                    Optional.ofNullable(afterLastAttempt)
                            .map(text ->
                                    EnumNames.read("afterLastAttempt", text, RetryPolicy.AfterLastAttempt.values())),
                    Optional.ofNullable(brakePercent));
        }

        private static Optional<Duration> span(String name, String text) {
            return Optional.ofNullable(text).map(given -> Field.duration(name, given));
        }
    }

    public record GroupOffsets(List<PartitionProgress> partitions) {

        public static GroupOffsets of(List<GroupPartition> partitions) {
            return new GroupOffsets(PartitionProgress.all(partitions, List.of()));
        }
    }

    /**
     * A request to commit an offset.
     *
     * @param offset the next offset that the group will read
     * @param partition defaults to 0
     * @param metadata a note that is stored and returned with the offset
     */
    public record CommitOffset(
            @Required String topic,
            Integer partition,
            @Required Long offset,
            String metadata) {}

    /** The two ends of a partition. */
    enum LogEnd {
        EARLIEST,
        LATEST;

        /** Returns the spelling that requests use. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A seek request. Exactly one of {@code to}, {@code offset} and {@code time} is required.
     *
     * @param allTopics an alternative to {@code topic}: seek in all of the group's topics
     * @param partition defaults to all partitions
     * @param offset a retained offset, or the end offset
     * @param time ISO 8601; selects the first message appended at or after this time
     * @param dryRun report the result without changing anything
     */
    public record SeekGroup(
            String topic, Boolean allTopics, Integer partition, LogEnd to, Long offset, Instant time, Boolean dryRun) {

        public SeekRequest asRequest(String group) {
            if (topic == null) {
                throw Field.missing("topic");
            }
            return new SeekRequest(
                    group,
                    topic,
                    partition == null ? OptionalInt.empty() : OptionalInt.of(partition),
                    position(),
                    Boolean.TRUE.equals(dryRun));
        }

        public StartPosition positionInAllTopics() {
            if (topic != null || partition != null || offset != null) {
                throw Field.invalid("allTopics", "requires to or time; omit topic, partition and offset");
            }
            return position();
        }

        private StartPosition position() {
            if (Stream.of(to, offset, time).filter(Objects::nonNull).count() != 1) {
                throw Field.invalid("to", "or offset or time is required, but only one of them");
            }
            if (offset != null) {
                return new StartPosition.AtOffset(offset);
            }
            if (time != null) {
                return new StartPosition.AtTime(time);
            }
            return to == LogEnd.EARLIEST ? StartPosition.EARLIEST : StartPosition.LATEST;
        }
    }

    /**
     * The result of a seek or dry run in one partition.
     *
     * @param offsetBefore absent if nothing was committed
     */
    public record SoughtPartition(String topic, int partition, Long offsetBefore, long offset, long endOffset) {
        static SoughtPartition of(TopicDescription topic, Sought sought) {
            long end = topic.partitions().stream()
                    .filter(each -> each.partition() == sought.partition())
                    .mapToLong(TopicDescription.PartitionDescription::end)
                    .findAny()
                    .orElse(sought.offset());
            return new SoughtPartition(
                    topic.topic().name(), sought.partition(), orNull(sought.before()), sought.offset(), end);
        }
    }

    public record SoughtGroup(List<SoughtPartition> partitions) {

        public static SoughtGroup of(List<TopicSeekResult> topics) {
            return new SoughtGroup(topics.stream()
                    .flatMap(each -> each.partitions().stream().map(sought -> SoughtPartition.of(each.topic(), sought)))
                    .toList());
        }
    }

    public record CommittedOffset(long committedOffset) {}
}
