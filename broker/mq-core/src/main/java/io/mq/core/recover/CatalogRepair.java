package io.mq.core.recover;

import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.config.StorageSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.offline.OfflineContext;
import io.mq.core.state.ShardState;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives one list of topics and keys from all shards' states, directories and stranded commands (the commands after a
 * gap in the journal; see {@link ShardDraft}).
 */
final class CatalogRepair {

    /** The default retention could delete messages that the lost settings would have kept. */
    private static final TopicConfig KEEP_ALL = new TopicConfig(
            Optional.of(TopicConfig.FOREVER),
            OptionalLong.of(TopicConfig.UNLIMITED),
            OptionalInt.empty(),
            Optional.empty());

    private static final Pattern LOG_DIRECTORY = Pattern.compile("(\\d{1,6})(\\.\\d+)?");

    private final List<ShardDraft> shards;
    private final OfflineContext context;
    private final RecoveryReport report;

    private final NavigableMap<Integer, Topic> topics = new TreeMap<>();
    private final Map<Long, TopicKey> keys = new HashMap<>();
    private final Set<Integer> deleted = new HashSet<>();
    private final Set<Integer> withoutSettings = new HashSet<>();
    private int nextTopicId;

    CatalogRepair(List<ShardDraft> shards, OfflineContext context, RecoveryReport report) {
        this.shards = shards;
        this.context = context;
        this.report = report;
    }

    /** Gives every shard the same topics, as far as their ids are known. */
    void run(Set<PartitionId> tiered) throws IOException {
        StateImage catalog = shards.get(0).image();
        // The first source of a topic decides its settings, so complete shards come first.
        for (ShardDraft shard : shards.stream()
                .sorted(Comparator.comparing(each -> !each.isComplete()))
                .toList()) {
            Catalog.topicsOf(shard.image()).forEach(this::add);
            shard.image().rows(TopicKeys.KEYS).forEach(keys::putIfAbsent);
        }
        for (ShardDraft shard : shards) {
            addDirectories(shard);
        }
        for (ShardDraft shard : shards) {
            JournaledBatches batches = new JournaledBatches(shard.image());
            shard.forEachStranded(command -> batches.of(command)
                    .orElse(List.of())
                    .forEach(found -> addLog(found.carried().log().main(), shard.number())));
        }
        tiered.forEach(log -> topics.computeIfPresent(log.topicId(), (id, topic) -> widen(topic, log.partition() + 1)));
        nextTopicId = Math.max(catalog.nextTopicId(), topics.isEmpty() ? 1 : topics.lastKey() + 1);
        for (ShardDraft shard : shards) {
            shard.forEachStranded(new CommandCases()
                    .on(CreateTopicCommand.class, this::usePartitionCount)
                    .on(AlterTopicCommand.class, this::alter)
                    .on(DeleteTopicCommand.class, delete -> deleted.add(delete.topicId()))
                    .on(AddTopicKeyCommand.class, add -> keys.put(add.key().id(), add.key())));
        }
        topics.keySet()
                .removeIf(id -> deleted.contains(id)
                        || (id < catalog.nextTopicId()
                                && !catalog.rows(Catalog.TOPICS).containsKey(id)));
        // Of two topics with the same name, the older one was deleted.
        Set<String> names = new HashSet<>();
        topics.descendingMap().values().removeIf(topic -> !names.add(topic.name()));
        for (Topic topic : topics.values()) {
            if (!catalog.rows(Catalog.TOPICS).containsKey(topic.id())) {
                report.topicRebuilt(topic, !withoutSettings.contains(topic.id()));
            }
        }
        for (ShardDraft shard : shards) {
            update(shard);
        }
    }

    private void add(Topic topic) {
        topics.merge(
                topic.id(),
                topic,
                (first, other) -> other.partitions() > first.partitions()
                        ? other.with(other.partitions(), first.config())
                        : first);
    }

    private static Topic widen(Topic topic, int partitions) {
        return topic.with(Math.max(topic.partitions(), partitions), topic.config());
    }

    private void addUnknown(int id, String name) {
        if (!topics.containsKey(id)) {
            int segmentBytes = Math.toIntExact(context.configuration().get(StorageSettings.SEGMENT_BYTES));
            topics.put(
                    id,
                    new Topic(
                            id,
                            name,
                            1,
                            KEEP_ALL,
                            segmentBytes,
                            context.platform().clock().instant(),
                            shards.size()));
            withoutSettings.add(id);
        }
    }

    private void addDirectories(ShardDraft shard) throws IOException {
        for (Path path : shard.directory().topicDirectories()) {
            OptionalInt id = ShardDirectory.topicIdOf(path);
            if (id.isEmpty()) {
                continue;
            }
            String withId = path.getFileName().toString();
            String name = withId.substring(0, withId.lastIndexOf('-'));
            // A name that may have been truncated keeps its id suffix, so that it stays unique.
            addUnknown(id.getAsInt(), name.length() < ShardDirectory.TOPIC_NAME_CHARS_MAX ? name : withId);
            Topic topic = topics.get(id.getAsInt());
            if (!shard.directory().topic(topic).equals(path)) {
                throw new StartupException(
                        StartupFailure.CORRUPT_DATA,
                        "%s has the id of topic '%s', so the files or the snapshot come from different nodes; move the foreign files out of the data directory, or choose another --history"
                                .formatted(path, topic.name()));
            }
            for (Path log : shard.directory().disk().list(path)) {
                Matcher partition = LOG_DIRECTORY.matcher(log.getFileName().toString());
                if (partition.matches()) {
                    addLog(topic.partition(Integer.parseInt(partition.group(1))), shard.number());
                }
            }
        }
    }

    /** Makes sure that a partition exists, and belongs to the shard in which its messages were found. */
    private void addLog(PartitionId log, int shard) {
        addUnknown(log.topicId(), "recovered-" + log.topicId());
        Topic topic = widen(topics.get(log.topicId()), log.partition() + 1);
        if (topic.shardOf(log.partition()) != shard) {
            List<List<Placement.Part>> parts = new ArrayList<>();
            for (int i = 0; i < topic.partitions(); i++) {
                parts.add(List.of(new Placement.Part(0, i == log.partition() ? shard : topic.shardOf(i))));
            }
            topic = new Topic(
                    topic.id(),
                    topic.name(),
                    topic.partitions(),
                    topic.config(),
                    topic.segmentBytes(),
                    topic.createdAt(),
                    shards.size(),
                    new Placement(parts));
        }
        topics.put(topic.id(), topic);
    }

    private Optional<Topic> find(String name) {
        return topics.descendingMap().values().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /** The command may have been refused because the topic existed, so its retention is not trusted. */
    private void usePartitionCount(CreateTopicCommand create) {
        find(create.name())
                .filter(topic -> withoutSettings.contains(topic.id()))
                .ifPresent(topic -> topics.put(topic.id(), widen(topic, create.partitions())));
    }

    private void alter(AlterTopicCommand alter) {
        topics.computeIfPresent(
                alter.topicId(),
                (id, topic) -> topic.with(
                        Math.max(topic.partitions(), alter.partitions()),
                        topic.config().with(alter.change())));
    }

    /**
     * Adds the topics that were created after the gap in the journal and have no directory. Returns the next topic id.
     *
     * <p>Their original ids are unknown, so this must follow the repair of the shards. For example, the gap holds the
     * creation of topic 2, which stayed empty. Stranded commands create topic 3, and a schedule for topic 2. The former
     * topic 3 now gets id 2, and must not get the schedule with it.
     */
    int addEmptyTopics() throws IOException {
        nextTopicId = Stream.concat(deleted.stream(), keys.values().stream().map(TopicKey::topicId))
                .map(id -> id + 1)
                .reduce(nextTopicId, Math::max);
        List<Topic> empty = new ArrayList<>();
        shards.get(0).forEachStranded(new CommandCases().on(CreateTopicCommand.class, create -> {
                    if (find(create.name()).isEmpty()) {
                        Topic topic = new Topic(
                                nextTopicId++,
                                create.name(),
                                create.partitions(),
                                create.config(),
                                create.segmentBytes(),
                                create.createdAt(),
                                create.shards());
                        add(topic);
                        empty.add(topic);
                        report.emptyTopicRebuilt(topic);
                    }
                }));
        if (!empty.isEmpty()) {
            for (ShardDraft shard : shards) {
                shard.change(state -> put(empty, shard, state));
            }
        }
        return nextTopicId;
    }

    private static void put(Collection<Topic> topics, ShardDraft shard, ShardState state) {
        topics.stream()
                .filter(topic -> shard.number() == 0 || topic.shards() > 1)
                .forEach(topic -> ShardDraft.apply(state, new PutTopicCommand(topic)));
    }

    private void update(ShardDraft shard) throws IOException {
        shard.change(state -> {
            state.catalog().topics().stream()
                    .filter(topic -> !topics.containsKey(topic.id()))
                    .forEach(topic -> ShardDraft.apply(state, new DeleteTopicCommand(topic.id())));
            put(topics.values(), shard, state);
            if (!shard.isComplete()) {
                keys.values().forEach(key -> ShardDraft.apply(state, new AddTopicKeyCommand(key)));
            }
        });
        for (Path path : shard.directory().topicDirectories()) {
            if (ShardDirectory.topicIdOf(path).stream().anyMatch(id -> !topics.containsKey(id))) {
                report.found("%s belongs to a deleted topic, and is not used."
                        .formatted(context.root().relativize(path)));
                shard.directory().deleteTree(path);
            }
        }
    }
}
