package io.mq.core.state.kafka;

import io.mq.core.command.kafka.AssignTopicsCommand;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The topics that are assigned to the Kafka groups of a shard's coordinator. Kafka's consumers have no offsets before
 * their first commit, so this is how a partition's leader knows of them.
 *
 * <p>Modified only by the state machine thread; any thread may read.
 */
public final class AssignedTopics implements StatePart {

    public static final StateTable<String, Set<String>> TABLE = StateTable.<String, Set<String>>named(
                    "kafka_assignment")
            .key("group_name", ColumnType.TEXT, name -> name)
            .packedValue("topics", (topics, out) -> out.addAll(new TreeSet<>(topics), out::add))
            .readAs(StoredRow::nextText, row -> unpack(row.nextPacked()));

    private final Rows<String, Set<String>> byGroup = new Rows<>(TABLE);
    private final Map<String, Set<String>> byTopic = new ConcurrentHashMap<>();

    private static Set<String> unpack(Unpacker in) {
        return Set.copyOf(in.nextList(in::nextText));
    }

    public Stream<String> groups() {
        return byGroup.asMap().keySet().stream();
    }

    public Stream<String> groupsOf(String topic) {
        return byTopic.getOrDefault(topic, Set.of()).stream();
    }

    public Set<String> topicsOf(String group) {
        return byGroup.getOrDefault(group, Set.of());
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(byGroup);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(AssignTopicsCommand.class, this::assign);
    }

    private boolean assign(AssignTopicsCommand command) {
        String group = command.group();
        Set<String> topics = new HashSet<>(topicsOf(group));
        for (String topic : command.topics()) {
            if (command.isAssigned()) {
                topics.add(topic);
                index(group, topic);
            } else {
                topics.remove(topic);
                byTopic.computeIfPresent(
                        topic, (name, groups) -> groups.remove(group) && groups.isEmpty() ? null : groups);
            }
        }
        if (topics.isEmpty()) {
            byGroup.remove(group);
        } else {
            byGroup.put(group, Set.copyOf(topics));
        }
        return true;
    }

    private void index(String group, String topic) {
        byTopic.computeIfAbsent(topic, name -> ConcurrentHashMap.newKeySet(1)).add(group);
    }

    @Override
    public void load(StateImage image) {
        byGroup.load(image);
        image.rows(TABLE).forEach((group, topics) -> topics.forEach(topic -> index(group, topic)));
    }

    @Override
    public void clear() {
        byGroup.clear();
        byTopic.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // Kafka's consumers subscribe by name, and go on to read a topic that is created again.
    }
}
