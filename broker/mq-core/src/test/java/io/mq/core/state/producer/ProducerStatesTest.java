package io.mq.core.state.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.batch.Seeds;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StateListener;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the producer state gives the same results as a naive model that scans all producers. Also checks that the
 * real implementation avoids the cost of such scans.
 */
class ProducerStatesTest {

    private static final int PRODUCERS = 6;
    private static final int TOPICS = 3;
    private static final int PARTITIONS = 3;

    /**
     * Times before and after 1970. Producers are indexed in one-minute buckets, so some times are on a bucket boundary
     * and others are inside a bucket.
     */
    private static final List<Instant> TIMES = LongStream.of(
                    -120_001, -120_000, -60_001, -60_000, -1, 0, 1, 59_999, 60_000, 60_001, 90_000, 119_999, 120_000)
            .mapToObj(Instant::ofEpochMilli)
            .toList();

    /** With this many producers, a quadratic algorithm takes minutes. The test should take well under a second. */
    private static final int MANY = 200_000;

    /** The limit is on CPU time, so that load on the machine does not affect the test. */
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** The reference model, which scans all producers for each operation. */
    private static final class NaiveProducers {
        private final Map<Long, ProducerState> producers = new HashMap<>();
        private final Map<ProducerSequences.Key, ProducerSequences> sequences = new HashMap<>();

        ProducerState open(long id, Instant time) {
            ProducerState before = producers.get(id);
            ProducerState opened = new ProducerState(id, before == null ? 1 : before.epoch() + 1, time.toEpochMilli());
            producers.put(id, opened);
            return opened;
        }

        void stored(PartitionId partition, RecordBatch batch) {
            producers.put(
                    batch.producerId(),
                    new ProducerState(batch.producerId(), batch.producerEpoch(), batch.appendTimeMillis()));
            ProducerSequences.Key key = new ProducerSequences.Key(batch.producerId(), partition);
            sequences.put(
                    key, sequences.getOrDefault(key, ProducerSequences.NONE).with(batch));
        }

        Set<Long> expire(Collection<Long> ids, Instant idleSince) {
            Set<Long> expired = new HashSet<>(idleSince(idleSince));
            expired.retainAll(ids);
            producers.keySet().removeAll(expired);
            sequences.keySet().removeIf(key -> expired.contains(key.producerId()));
            return expired;
        }

        Set<Long> idleSince(Instant time) {
            Set<Long> idle = new HashSet<>();
            producers.values().forEach(producer -> {
                if (producer.lastUsedMillis() < time.toEpochMilli()) {
                    idle.add(producer.id());
                }
            });
            return idle;
        }

        Map<Integer, Integer> nextSequences(long id, int topicId) {
            Map<Integer, Integer> next = new TreeMap<>();
            sequences.forEach((key, value) -> {
                if (key.producerId() == id && key.partition().topicId() == topicId) {
                    next.put(key.partition().partition(), value.nextSequence());
                }
            });
            return next;
        }
    }

    private final InMemoryCheckpointStore checkpoint = new InMemoryCheckpointStore();
    private ProducerStates found = none();
    private NaiveProducers expected = new NaiveProducers();

    private static ProducerStates none() {
        return new ProducerStates(new Catalog(List.of(), () -> StateListener.NONE), new FeatureLevel());
    }

    private static Topic topic(int id) {
        return new Topic(id, "t" + id, PARTITIONS, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
    }

    private static long anyId(Random random) {
        return random.nextInt(PRODUCERS) - 2L;
    }

    private static Instant anyTime(Random random) {
        return TIMES.get(random.nextInt(TIMES.size()));
    }

    private static RecordBatch batch(long id, int epoch, int sequence, Instant time) {
        RecordBatch batch = RecordBatch.of(List.of(Records.record("x")));
        batch.stampProducer(id, epoch, sequence);
        batch.stampAppendTime(time.toEpochMilli());
        return batch;
    }

    private void store(PartitionId partition, RecordBatch batch) {
        found.used(batch);
        found.stored(partition, batch);
        expected.stored(partition, batch);
    }

    private void change(Random random) {
        int dice = random.nextInt(20);
        long id = anyId(random);
        if (dice < 5) {
            Instant time = anyTime(random);
            assertThat(found.open(id, OptionalInt.empty(), time)).isEqualTo(expected.open(id, time));
        } else if (dice < 15) {
            Optional<ProducerState> producer = found.find(id);
            if (producer.isPresent()) {
                PartitionId partition = new PartitionId(1 + random.nextInt(TOPICS), random.nextInt(PARTITIONS));
                store(partition, batch(id, producer.get().epoch(), random.nextInt(), anyTime(random)));
            }
        } else if (dice < 17) {
            Instant time = anyTime(random);
            List<Long> ids = List.of(id, anyId(random), id);
            assertThat(found.expire(ids, time)).isEqualTo(expected.expire(ids, time));
        } else if (dice < 19) {
            int topicId = 1 + random.nextInt(TOPICS);
            found.removeTopic(topic(topicId));
            expected.sequences.keySet().removeIf(key -> key.partition().topicId() == topicId);
        } else {
            found = none();
            found.load(checkpoint.load());
        }
    }

    /** Compares both the live state and its checkpoint with the model. */
    private void assertAgrees() throws IOException {
        assertThat(found.byId()).isEqualTo(expected.producers);
        assertThat(found.sequences()).isEqualTo(expected.sequences);
        StateDelta.Builder changes = new StateDelta.Builder();
        found.takeChanges(changes);
        checkpoint.save(changes.at(LogPosition.START));
        assertThat(checkpoint.load().rows(ProducerStates.PRODUCERS)).isEqualTo(expected.producers);
        assertThat(checkpoint.load().rows(ProducerStates.SEQUENCES)).isEqualTo(expected.sequences);
        assertThat(found.size()).isEqualTo(expected.producers.size());
        assertThat(found.sequencesSize()).isEqualTo(expected.sequences.size());
        for (Instant time : TIMES) {
            assertThat(found.idleSince(time))
                    .as("idle since %s", time)
                    .containsExactlyInAnyOrderElementsOf(expected.idleSince(time));
        }
        for (long id = -3; id < PRODUCERS; id++) {
            assertThat(found.find(id)).isEqualTo(Optional.ofNullable(expected.producers.get(id)));
            for (int topic = 1; topic <= TOPICS; topic++) {
                Map<Integer, Integer> next = expected.nextSequences(id, topic);
                assertThat(found.nextSequences(id, topic)).isEqualTo(next);
                for (int i = 0; i < PARTITIONS; i++) {
                    assertThat(found.hasSequences(id, new PartitionId(topic, i)))
                            .isEqualTo(next.containsKey(i));
                }
            }
        }
    }

    @Test
    void matchesANaiveModelUnderRandomChanges() {
        Seeds.forEach(20, random -> {
            found = none();
            expected = new NaiveProducers();
            checkpoint.replace(StateImage.EMPTY);
            for (int i = 0; i < 100; i++) {
                change(random);
                assertAgrees();
            }
        });
    }

    @Test
    void nextSequencesAreSortedByPartition() {
        found.open(7, OptionalInt.empty(), Instant.EPOCH);
        for (int partition : new int[] {9, 2, 100, 0}) {
            store(new PartitionId(1, partition), batch(7, 1, partition, Instant.EPOCH));
        }
        assertThat(found.nextSequences(7, 1).keySet()).containsExactly(0, 2, 9, 100);
    }

    @Test
    void lastUseIndexRemovesEmptyBuckets() {
        ProducersByUse byUse = new ProducersByUse();
        ProducerState first = new ProducerState(1, 1, 0);
        ProducerState used = new ProducerState(1, 1, 3 * ProducersByUse.BUCKET_MILLIS);
        byUse.changed(null, first);
        byUse.changed(first, used);
        assertThat(byUse.minutes()).isEqualTo(1);
        byUse.remove(used);
        assertThat(byUse.minutes()).isZero();
    }

    private static void forEachWithinTheLimit(IntConsumer work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long limit = threads.getCurrentThreadCpuTime() + LIMIT.toNanos();
        for (int i = 0; i < MANY; i++) {
            work.accept(i);
            if (i % 1000 == 999 && threads.getCurrentThreadCpuTime() > limit) {
                fail("after %s: done with %d of %d", LIMIT, i, MANY);
            }
        }
    }

    @Test
    @Tag("slow")
    void operationCostDoesNotGrowWithTheNumberOfProducers() {
        Instant between = Instant.EPOCH.plus(Duration.ofHours(1));
        Instant later = between.plus(Duration.ofHours(1));
        for (int id = 0; id < MANY; id++) {
            found.open(id, OptionalInt.empty(), later);
            found.stored(new PartitionId(id, 0), batch(id, 1, 0, later));
        }
        forEachWithinTheLimit(id -> {
            found.open(id, OptionalInt.empty(), Instant.EPOCH);
            found.nextSequences(id, id);
            List<Long> idle = found.idleSince(between);
            if (id % 2 == 0) {
                found.removeTopic(topic(id));
            }
            found.expire(idle, between);
        });
        assertThat(found.size() + found.sequencesSize()).isZero();
    }
}
