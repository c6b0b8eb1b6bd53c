package io.mq.core.state.topic;

import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.INT;

import io.mq.core.command.codec.SettingRows;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand.Created;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.MirrorTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.Names;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StateListener;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The topics known to a shard. Modified only by the state machine thread; any thread may read. */
public final class Catalog implements StatePart {

    public static final StateTable<Integer, Topic> TOPICS = TopicTable.describe();

    /** The checkpoint table of the topic settings that have no column in {@link #TOPICS}. */
    public static final StateTable<Integer, TopicConfig> LIFETIMES = StateTable.<Integer, TopicConfig>named(
                    "topic_lifetime")
            .key("topic_id", INT, id -> id)
            .value("lifetime", BYTES, SettingRows::packTopic)
            .readAs(StoredRow::nextInt, row -> SettingRows.unpackTopic(row.nextBytes()));

    private final List<StatePart> parts;
    private final Supplier<StateListener> listener;
    private final Map<String, Topic> byName = new ConcurrentHashMap<>();
    private final AtomicInteger partitionCount = new AtomicInteger();
    private final Map<Integer, Topic> byId = new ConcurrentHashMap<>();
    private final TableChanges<Integer, Topic> changes = new TableChanges<>();
    private final TableChanges<Integer, TopicConfig> extendedSettings = new TableChanges<>();
    private volatile int nextId;

    /** @param parts all parts of the shard's state, including this catalog; each is notified when a topic changes */
    public Catalog(List<StatePart> parts, Supplier<StateListener> listener) {
        this.parts = parts;
        this.listener = listener;
    }

    public Optional<Topic> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Topic> find(int id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the topic with the given id, or throws a {@link BrokerException} with {@link Reason#TOPIC_NOT_FOUND}. */
    public Topic require(int id) {
        return find(id).orElseThrow(Catalog::deletedDuringCall);
    }

    public static BrokerException deletedDuringCall() {
        return BrokerException.of(Reason.TOPIC_NOT_FOUND, "the topic was deleted while this call was in progress");
    }

    public static BrokerException notFound(String field, String name) {
        String advice = Claim.isTemporaryName(Names.requireValid(field, name, Names.CHARS_MAX))
                ? "this temporary destination was deleted, or its connection has closed"
                : "create it with CreateTopic or POST /api/v1/topics";
        return BrokerException.of(
                Reason.TOPIC_NOT_FOUND, "topic '%s' does not exist; %s".formatted(name, advice), Map.of("topic", name));
    }

    /**
     * Returns the id of a topic's partition, or throws a {@link BrokerException} with
     * {@link Reason#PARTITION_NOT_FOUND}.
     */
    public static PartitionId require(Topic topic, int partition) {
        if (partition < 0 || partition >= topic.partitions()) {
            throw BrokerException.of(
                    Reason.PARTITION_NOT_FOUND,
                    "topic '%s' has partitions 0 to %d, not %d"
                            .formatted(topic.name(), topic.partitions() - 1, partition),
                    Map.of("topic", topic.name(), "partition", Integer.toString(partition)));
        }
        return topic.partition(partition);
    }

    /** Returns all topics, sorted by name. */
    public List<Topic> topics() {
        List<Topic> topics = new ArrayList<>(byName.values());
        topics.sort(Comparator.comparing(Topic::name));
        return topics;
    }

    public int size() {
        return byName.size();
    }

    public int partitions() {
        return partitionCount.get();
    }

    /** Returns whether no topic has ever been created. */
    public boolean isNew() {
        return nextId == StateImage.EMPTY.nextTopicId();
    }

    /** Returns whether a topic was deleted, as opposed to not yet created. Call only on the state machine thread. */
    public boolean hasDeleted(int id) {
        return id < nextId && !byId.containsKey(id);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(CreateTopicCommand.class, this::create)
                .on(AlterTopicCommand.class, this::alter)
                .on(MirrorTopicCommand.class, this::mirror)
                .on(DeleteTopicCommand.class, command -> delete(require(command.topicId())))
                .on(PutTopicCommand.class, command -> put(command.topic()));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the state machine thread writes nextId.
    private Created create(CreateTopicCommand command) throws IOException {
        Optional<Topic> present = find(command.name());
        if (present.isPresent()) {
            return new Created(requireSame(present.get(), command), false);
        }
        Topic topic = new Topic(
                nextId++,
                command.name(),
                command.partitions(),
                command.config(),
                command.segmentBytes(),
                command.createdAt(),
                command.shards());
        return new Created(change(topic, 0), true);
    }

    private static Topic requireSame(Topic present, CreateTopicCommand command) {
        // The broker records a destination by itself, so a request need not repeat it.
        TopicConfig requested =
                present.config().only(TopicSetting.DESTINATION::equals).plus(command.config());
        if (present.partitions() == command.partitions() && present.config().equals(requested)) {
            return present;
        }
        throw BrokerException.of(
                Reason.TOPIC_EXISTS,
                "topic '%s' exists with %d partitions, and its partition count or config differs from the request; change them with AlterTopic or PATCH /api/v1/topics/{topic}"
                        .formatted(present.name(), present.partitions()),
                Map.of("topic", present.name(), "partitions", Integer.toString(present.partitions())));
    }

    private Topic alter(AlterTopicCommand command) throws IOException {
        Topic topic = require(command.topicId());
        int partitions = command.partitions() == 0 ? topic.partitions() : command.partitions();
        if (partitions < topic.partitions()) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "topic '%s' has %d partitions; they can be increased, not reduced to %d"
                            .formatted(topic.name(), topic.partitions(), partitions),
                    Map.of("field", "partitions"));
        }
        return change(topic.with(partitions, topic.config().with(command.change())), topic.partitions());
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the state machine thread writes nextId.
    private Topic mirror(MirrorTopicCommand command) throws IOException {
        Topic origin = require(command.topicId());
        String name = origin.name() + Names.DEAD_LETTER_SUFFIX;
        Optional<Topic> present = find(name);
        Topic before = present.isPresent()
                ? present.get()
                : new Topic(
                        nextId++,
                        name,
                        0,
                        TopicConfig.DEFAULTS,
                        origin.segmentBytes(),
                        Instant.ofEpochMilli(command.now()));
        return change(before.mirroring(origin), before.partitions());
    }

    private Topic put(Topic topic) throws IOException {
        int partitions = find(topic.id()).map(Topic::partitions).orElse(0);
        Optional<Topic> sameName = find(topic.name()).filter(other -> other.id() != topic.id());
        if (sameName.isPresent() && sameName.get().id() > topic.id()) {
            // The command is stale: the topic has since been deleted and recreated with a higher id.
            return sameName.get();
        }
        sameName.ifPresent(this::delete);
        // Commands can arrive out of order, so never reduce the partition count.
        Topic widest = partitions > topic.partitions() ? require(topic.id()) : topic;
        return change(widest.with(widest.partitions(), topic.config()), partitions);
    }

    /**
     * Stores a new or changed topic. {@code partitionsBefore} is its previous partition count, or 0 for a new topic.
     */
    private Topic change(Topic topic, int partitionsBefore) throws IOException {
        for (StatePart part : parts) {
            part.addPartitions(topic, partitionsBefore);
        }
        TopicConfig extended = SettingRows.extended(topic.config());
        boolean hadExtended =
                find(topic.id()).filter(Catalog::hasExtendedSettings).isPresent();
        addToIndexes(topic);
        changes.put(topic.id(), topic);
        if (!extended.isEmpty()) {
            extendedSettings.put(topic.id(), extended);
        } else if (hadExtended) {
            extendedSettings.remove(topic.id());
        }
        parts.forEach(part -> part.topicChanged(topic));
        listener.get().topicChanged(topic);
        return topic;
    }

    private static boolean hasExtendedSettings(Topic topic) {
        return !SettingRows.extended(topic.config()).isEmpty();
    }

    private void addToIndexes(Topic topic) {
        byId.put(topic.id(), topic);
        Topic replaced = byName.put(topic.name(), topic);
        partitionCount.addAndGet(topic.partitions() - (replaced == null ? 0 : replaced.partitions()));
    }

    private Topic delete(Topic topic) {
        // Raise nextId above the topic's id, so that hasDeleted() returns true and startup removes the topic's leftover
        // files. The catalog shard already did this when it created the topic, but the other shards did not.
        nextId = Math.max(nextId, topic.id() + 1);
        parts.forEach(part -> part.removeTopic(topic));
        listener.get().topicDeleted(topic);
        return topic;
    }

    @Override
    public void removeTopic(Topic topic) {
        if (byName.remove(topic.name(), topic)) {
            partitionCount.addAndGet(-topic.partitions());
        }
        byId.remove(topic.id());
        changes.remove(topic.id());
        if (hasExtendedSettings(topic)) {
            extendedSettings.remove(topic.id());
        }
    }

    @Override
    public void load(StateImage image) {
        nextId = image.nextTopicId();
        topicsOf(image).forEach(this::addToIndexes);
        byId.values().forEach(topic -> parts.forEach(part -> part.topicChanged(topic)));
    }

    /** Returns a checkpoint's topics, joined with their placements and extended settings from the other tables. */
    public static List<Topic> topicsOf(StateImage image) {
        return image.rows(TOPICS).values().stream()
                .map(topic -> topic.with(image.rows(Placements.BY_TOPIC).getOrDefault(topic.id(), topic.placement())))
                .map(topic -> topic.with(
                        topic.partitions(),
                        SettingRows.basic(topic.config())
                                .plus(image.rows(LIFETIMES).getOrDefault(topic.id(), TopicConfig.DEFAULTS))))
                .toList();
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.nextTopicId(nextId).add(TOPICS, changes.take()).add(LIFETIMES, extendedSettings.take());
    }

    @Override
    public void clear() {
        byName.clear();
        partitionCount.set(0);
        byId.clear();
    }
}
