package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.log.Logs;
import io.mq.core.state.producer.ProducerSequences;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A builder of test data for checkpoint stores. {@code delta()} returns the changes to save, and {@code image()}
 * returns the state that an initially empty store should contain afterwards.
 */
public final class Deltas {

    private static final int TOPICS = 4;

    private final LogPosition applied;
    private final int nextTopicId;
    private final Table<Integer, Topic> topics = new Table<>(Catalog.TOPICS);
    private final Table<PartitionId, LogState> logs = new Table<>(Logs.LOGS);
    private final Table<GroupOffset.Key, GroupOffset> offsets = new Table<>(GroupOffsets.OFFSETS);
    private final Table<Long, ProducerState> producers = new Table<>(ProducerStates.PRODUCERS);
    private final Table<ProducerSequences.Key, ProducerSequences> sequences = new Table<>(ProducerStates.SEQUENCES);

    private record Table<K, V>(StateTable<K, V> table, TableDelta<K, V> changes) {

        Table(StateTable<K, V> table) {
            this(table, new TableDelta<>(new HashSet<>(), new HashMap<>()));
        }

        void put(K key, V value) {
            changes.removed().remove(key);
            changes.put().put(key, value);
        }

        void remove(K key) {
            changes.put().remove(key);
            changes.removed().add(key);
        }

        void addTo(StateDelta.Builder delta) {
            delta.add(table, changes);
        }

        StateImage in(StateImage image) {
            return image.with(table, changes.put());
        }
    }

    private Deltas(LogPosition applied, int nextTopicId) {
        this.applied = applied;
        this.nextTopicId = nextTopicId;
    }

    public static Deltas at(long appliedIndex, int nextTopicId) {
        return at(LogPosition.of(appliedIndex), nextTopicId);
    }

    public static Deltas at(LogPosition applied, int nextTopicId) {
        return new Deltas(applied, nextTopicId);
    }

    public Deltas with(Topic... all) {
        for (Topic topic : all) {
            topics.put(topic.id(), topic);
        }
        return this;
    }

    public Deltas with(PartitionId partition, LogState state) {
        logs.put(partition, state);
        return this;
    }

    public Deltas with(GroupOffset... all) {
        for (GroupOffset offset : all) {
            offsets.put(offset.key(), offset);
        }
        return this;
    }

    public Deltas with(ProducerState producer) {
        producers.put(producer.id(), producer);
        return this;
    }

    public Deltas with(ProducerSequences.Key key, ProducerSequences itsSequences) {
        sequences.put(key, itsSequences);
        return this;
    }

    public Deltas without(ProducerState producer) {
        producers.remove(producer.id());
        return this;
    }

    public Deltas without(Topic topic) {
        topics.remove(topic.id());
        return this;
    }

    public Deltas without(PartitionId partition) {
        logs.remove(partition);
        return this;
    }

    public Deltas without(GroupOffset offset) {
        offsets.remove(offset.key());
        return this;
    }

    public Deltas without(ProducerSequences.Key key) {
        sequences.remove(key);
        return this;
    }

    public StateDelta delta() {
        StateDelta.Builder delta = new StateDelta.Builder().nextTopicId(nextTopicId);
        topics.addTo(delta);
        logs.addTo(delta);
        offsets.addTo(delta);
        producers.addTo(delta);
        sequences.addTo(delta);
        return delta.at(applied);
    }

    public StateImage image() {
        return sequences.in(producers.in(offsets.in(logs.in(topics.in(new StateImage(applied, nextTopicId))))));
    }

    /** Returns a random delta over a few topics, groups and producers. */
    static StateDelta any(int number, RandomGenerator random) {
        Deltas deltas = at(number, number);
        for (int i = random.nextInt(12); i > 0; i--) {
            deltas.change(number, random);
        }
        return deltas.delta();
    }

    private void change(int number, RandomGenerator random) {
        Topic topic = new Topic(1 + random.nextInt(TOPICS), "t" + number, 2, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
        PartitionId partition = topic.partition(random.nextInt(2));
        GroupOffset offset = new GroupOffset("g" + random.nextInt(3), partition, number, "", Instant.EPOCH);
        ProducerState producer = new ProducerState(random.nextInt(3), number, number);
        ProducerSequences.Key key = new ProducerSequences.Key(producer.id(), partition);
        boolean stays = random.nextInt(3) > 0;
        switch (random.nextInt(5)) {
            case 0 -> {
                var _ = stays ? with(topic) : without(topic);
            }
            case 1 -> {
                var _ = stays ? with(partition, new LogState(0, number, 0, number, number)) : without(partition);
            }
            case 2 -> {
                var _ = stays ? with(offset) : without(offset);
            }
            case 3 -> {
                var _ = stays ? with(producer) : without(producer);
            }
            default -> {
                var _ = stays ? with(key, new ProducerSequences(number, List.of())) : without(key);
            }
        }
    }
}
