package io.mq.core.state;

import io.mq.core.command.AlterTopicCommand;
import io.mq.core.command.CreateTopicCommand;
import io.mq.core.command.CreateTopicCommand.Created;
import io.mq.core.command.DeleteTopicCommand;
import io.mq.core.command.MirrorTopicCommand;
import io.mq.core.command.PutTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Lifetime;
import io.mq.core.message.Names;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The topics. Changed by the state's thread, read by any. */
public final class Catalog implements StatePart {

    public static final StateTable<Integer, Topic> TOPICS = new TopicRows();

    /** Apart from their topics, whose rows older versions of mq read. */
    public static final StateTable<Integer, Lifetime> LIFETIMES =
            new TopicBytesRows<>("topic_lifetime", 7, Lifetime::toBytes, Lifetime::fromBytes);

    private final List<StatePart> parts;
    private final Supplier<StateListener> listener;
    private final Map<String, Topic> byName = new ConcurrentHashMap<>();
    private final Map<Integer, Topic> byId = new ConcurrentHashMap<>();
    private final TableChanges<Integer, Topic> changes = new TableChanges<>();
    private final TableChanges<Integer, Lifetime> lifetimes = new TableChanges<>();
    private volatile int nextId;

    /** @param parts all of the state, this one included: each has something of a topic */
    Catalog(List<StatePart> parts, Supplier<StateListener> listener) {
        this.parts = parts;
        this.listener = listener;
    }

    public Optional<Topic> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Topic> find(int id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** @throws BrokerException {@link Reason#TOPIC_NOT_FOUND} */
    Topic require(int id) {
        return find(id).orElseThrow(Catalog::gone);
    }

    static BrokerException gone() {
        return BrokerException.of(Reason.TOPIC_NOT_FOUND, "the topic was deleted while this call was under way");
    }

    static BrokerException notFound(String field, String name) {
        return BrokerException.of(
                Reason.TOPIC_NOT_FOUND,
                "topic '%s' does not exist; create it with CreateTopic"
                        .formatted(Names.requireValid(field, name, Names.CHARS_MAX)),
                Map.of("topic", name));
    }

    /** @throws BrokerException {@link Reason#PARTITION_NOT_FOUND} */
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

    /** All topics, by name. */
    public List<Topic> topics() {
        List<Topic> topics = new ArrayList<>(byName.values());
        topics.sort(Comparator.comparing(Topic::name));
        return topics;
    }

    public int size() {
        return byName.size();
    }

    public int partitions() {
        return byName.values().stream().mapToInt(Topic::partitions).sum();
    }

    /** Whether there never was a topic. */
    boolean isNew() {
        return nextId == StateImage.EMPTY.nextTopicId();
    }

    /** Whether a topic has been deleted, and not just not been created yet. For the state's thread. */
    boolean hasDeleted(int id) {
        return id < nextId && !byId.containsKey(id);
    }

    @Override
    public void addRules(Rules rules) {
        rules.on(CreateTopicCommand.class, this::create)
                .on(AlterTopicCommand.class, this::alter)
                .on(MirrorTopicCommand.class, this::mirror)
                .on(DeleteTopicCommand.class, command -> delete(require(command.topicId())))
                .on(PutTopicCommand.class, command -> put(command.topic()));
    }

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
        if (present.partitions() == command.partitions() && present.config().equals(command.config())) {
            return present;
        }
        throw BrokerException.of(
                Reason.TOPIC_EXISTS,
                "topic '%s' exists with %d partitions, and these or its config differ from what was asked; use AlterTopic to change them"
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
        Optional<Topic> namesake = find(topic.name()).filter(other -> other.id() != topic.id());
        if (namesake.isPresent() && namesake.get().id() > topic.id()) {
            // The catalog has deleted this one and made the other since.
            return namesake.get();
        }
        namesake.ifPresent(this::delete);
        // The shard may have been told of more partitions by a later command that came first.
        Topic widest = partitions > topic.partitions() ? require(topic.id()) : topic;
        return change(widest.with(widest.partitions(), topic.config()), partitions);
    }

    /** @param partitionsBefore how many it had */
    private Topic change(Topic topic, int partitionsBefore) throws IOException {
        for (StatePart part : parts) {
            part.addPartitions(topic, partitionsBefore);
        }
        show(topic);
        changes.put(topic.id(), topic);
        if (topic.config().lifetime().isSet()) {
            lifetimes.put(topic.id(), topic.config().lifetime());
        }
        listener.get().topicChanged(topic);
        return topic;
    }

    private void show(Topic topic) {
        byId.put(topic.id(), topic);
        byName.put(topic.name(), topic);
    }

    private Topic delete(Topic topic) {
        // Only the catalog's shard assigns ids. In the others, this makes hasDeleted true for the topic,
        // so that a start may delete its directory.
        nextId = Math.max(nextId, topic.id() + 1);
        parts.forEach(part -> part.removeTopic(topic));
        listener.get().topicDeleted(topic);
        return topic;
    }

    @Override
    public void removeTopic(Topic topic) {
        byName.remove(topic.name(), topic);
        byId.remove(topic.id());
        changes.remove(topic.id());
        if (topic.config().lifetime().isSet()) {
            lifetimes.remove(topic.id());
        }
    }

    @Override
    public void load(StateImage image) {
        nextId = image.nextTopicId();
        topicsOf(image).forEach(this::show);
    }

    /** The topics of a checkpoint, each with what other tables keep of it. */
    static List<Topic> topicsOf(StateImage image) {
        return image.rows(TOPICS).values().stream()
                .map(topic -> topic.with(image.rows(Placements.BY_TOPIC).getOrDefault(topic.id(), topic.placement())))
                .map(topic -> topic.with(
                        topic.partitions(),
                        topic.config().withLifetime(image.rows(LIFETIMES).getOrDefault(topic.id(), Lifetime.UNSET))))
                .toList();
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.nextTopicId(nextId).add(TOPICS, changes.take()).add(LIFETIMES, lifetimes.take());
    }

    @Override
    public void clear() {
        byName.clear();
        byId.clear();
    }
}
