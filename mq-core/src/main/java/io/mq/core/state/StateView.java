package io.mq.core.state;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Footprint;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.filter.Filter;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicKey;
import io.mq.core.storage.SegmentLog;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a node's shards hold, as one. The first has the catalog; a topic, and each of its partitions, is there once
 * all shards know of it.
 *
 * <p>Safe for use by any thread; each shard changes what it has by itself.
 */
public final class StateView {

    private final Catalog catalog;
    private final GroupRecords records;

    /** All shards, the first included. */
    private final List<ShardState> shards;

    public StateView(List<ShardState> shards) {
        this.shards = List.copyOf(shards);
        this.catalog = shards.get(0).catalog();
        this.records = shards.get(0).groups();
    }

    // --- topics ---

    public Optional<Topic> topic(String name) {
        return catalog.find(name).flatMap(this::asKnownToAll);
    }

    public Optional<Topic> topic(int id) {
        return catalog.find(id).flatMap(this::asKnownToAll);
    }

    private Optional<Topic> asKnownToAll(Topic topic) {
        if (topic.shards() == 1) {
            return Optional.of(topic);
        }
        int known = topic.partitions();
        for (ShardState shard : shards) {
            known = Math.min(
                    known,
                    shard.catalog().find(topic.id()).map(Topic::partitions).orElse(0));
        }
        if (known == topic.partitions()) {
            return Optional.of(topic);
        }
        return known == 0 ? Optional.empty() : Optional.of(topic.with(known, topic.config()));
    }

    /** Like {@link #requireTopic(String, String)}, of a field that is called {@code topic}. */
    public Topic requireTopic(String name) {
        return requireTopic("topic", name);
    }

    /**
     * @param field the request's field that has the name, for the error's text
     * @throws BrokerException {@link Reason#TOPIC_NOT_FOUND}, or {@link Reason#INVALID_NAME} for what cannot be the name
     *     of any topic, so that an error never carries a text without bounds
     */
    public Topic requireTopic(String field, String name) {
        return topic(name).orElseThrow(() -> Catalog.notFound(field, name));
    }

    /** All topics, by name. */
    public List<Topic> topics() {
        return catalog.topics().stream()
                .flatMap(topic -> asKnownToAll(topic).stream())
                .toList();
    }

    /** How many topics the catalog has. */
    public int topicCount() {
        return catalog.size();
    }

    /** How many partitions the catalog's topics have. */
    public int partitionCount() {
        return catalog.partitions();
    }

    // --- logs ---

    /** Empty where the partition was deleted, or has yet to be created. */
    public Optional<SegmentLog> log(PartitionId partition) {
        for (ShardState shard : shards) {
            Optional<SegmentLog> log = shard.logs().find(partition);
            if (log.isPresent()) {
                return log;
            }
        }
        return Optional.empty();
    }

    /** @throws BrokerException {@link Reason#TOPIC_NOT_FOUND} where the topic has been deleted meanwhile */
    public SegmentLog requireLog(Topic topic, PartitionId partition) {
        return log(partition)
                .orElseThrow(() -> BrokerException.of(
                        Reason.TOPIC_NOT_FOUND,
                        "topic '%s' has been deleted".formatted(topic.name()),
                        Map.of("topic", topic.name())));
    }

    public Collection<SegmentLog> logs() {
        return shards.stream().flatMap(shard -> shard.logs().all().stream()).toList();
    }

    /**
     * The key that a stored batch was sealed with.
     *
     * @throws BrokerException {@link Reason#TOPIC_DELETED} where it is gone, with its topic
     */
    public TopicKey requireKey(long id) {
        for (ShardState shard : shards) {
            Optional<TopicKey> key = shard.keys().find(id);
            if (key.isPresent()) {
                return key.get();
            }
        }
        throw BrokerException.of(Reason.TOPIC_DELETED, "the topic was deleted while it was being read");
    }

    // --- groups ---

    public Optional<GroupOffset> offset(String group, PartitionId partition) {
        for (ShardState shard : shards) {
            Optional<GroupOffset> offset = shard.offsets().find(group, partition);
            if (offset.isPresent()) {
                return offset;
            }
        }
        return Optional.empty();
    }

    /** The latest generation of a partition in a group that this node knows of; 0 for none. */
    public long generation(String group, Topic topic, int partition) {
        return shards.get(topic.shardOf(partition)).offsets().generation(group, topic.partition(partition));
    }

    /** All that a group has committed. */
    public Stream<GroupOffset> offsets(String group) {
        return shards.stream().flatMap(shard -> shard.offsets().of(group).stream());
    }

    /** The names of all groups that have committed something or have settings, sorted. */
    public Set<String> groups() {
        Set<String> names = new TreeSet<>(records.configured());
        shards.forEach(shard -> names.addAll(shard.offsets().groups()));
        return names;
    }

    /** Whether the group has committed something or has settings. */
    public boolean hasGroup(String group) {
        return records.configured().contains(group)
                || shards.stream().anyMatch(shard -> shard.offsets().contains(group));
    }

    /** How many groups there are at the most: one counts for its settings, and for each shard that it has offsets in. */
    public int groupCount() {
        return records.configured().size()
                + shards.stream().mapToInt(shard -> shard.offsets().size()).sum();
    }

    public GroupSettings settings(String group) {
        return records.settings(group).orElse(GroupSettings.DEFAULTS);
    }

    /** Of all groups that were given any. */
    public Stream<GroupSettings> groupSettings() {
        return records.configured().stream().map(this::settings);
    }

    public Filter filter(String group) {
        return records.filter(group);
    }

    /** The topics in which a group has offsets, by name. */
    public List<Topic> topicsOf(String group) {
        return shards.stream()
                .flatMapToInt(shard -> shard.offsets().topicIds(group))
                .boxed()
                .distinct()
                .flatMap(id -> topic(id).stream())
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    // --- queues and schedules ---

    public List<String> queueGroups() {
        return records.configured().stream()
                .filter(group -> settings(group).isQueue())
                .toList();
    }

    /** Empty where the group has not begun in the partition. */
    public Optional<Backlog> backlog(String group, Topic topic, int partition) {
        return shards.get(topic.shardOf(partition)).backlogs().find(new QueueId(group, topic.partition(partition)));
    }

    /** Empty also where the group has read nothing of the partition yet. Cheaper, for those who look for messages in it. */
    public Optional<Backlog> storedBacklog(String group, Topic topic, int partition) {
        return shards.get(topic.shardOf(partition))
                .backlogs()
                .findStored(new QueueId(group, topic.partition(partition)));
    }

    public List<Backlog> backlogs(String group, Topic topic) {
        return IntStream.range(0, topic.partitions())
                .boxed()
                .flatMap(partition -> backlog(group, topic, partition).stream())
                .toList();
    }

    /** What all backlogs take of the heap. */
    public Footprint backlogFootprint() {
        return shards.stream().map(shard -> shard.backlogs().footprint()).reduce(Footprint.NONE, Footprint::plus);
    }

    /** What all scheduled messages take of the heap. */
    public long scheduledBytes() {
        return timetables().mapToLong(Timetable::heapBytes).sum();
    }

    public Stream<Timetable> timetables() {
        return shards.stream().flatMap(shard -> shard.timetables().all());
    }

    public List<Timetable> timetables(Topic topic, int partition) {
        return shards.get(topic.shardOf(partition)).timetables().of(topic.partition(partition));
    }

    /** Whether a group has an offset in each partition of a topic. */
    public boolean hasBegunEverywhere(String group, Topic topic) {
        return IntStream.range(0, topic.partitions())
                .allMatch(partition -> offset(group, topic.partition(partition)).isPresent());
    }
}
