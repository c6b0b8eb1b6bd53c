package io.mq.core.state.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.message.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that all lookups agree with a plain map after any sequence of insertions and removals. */
class SequenceMapTest {

    private static final int PRODUCERS = 5;
    private static final int TOPICS = 4;
    private static final int PARTITIONS = 3;

    private final SequenceMap found = new SequenceMap();
    private final Map<ProducerSequences.Key, ProducerSequences> expected = new HashMap<>();

    private static long anyProducer(Random random) {
        return random.nextInt(PRODUCERS) - 2L;
    }

    private static ProducerSequences.Key anyKey(Random random) {
        return new ProducerSequences.Key(
                anyProducer(random), new PartitionId(1 + random.nextInt(TOPICS), random.nextInt(PARTITIONS)));
    }

    private void change(Random random) {
        int dice = random.nextInt(20);
        if (dice < 16) {
            ProducerSequences.Key key = anyKey(random);
            ProducerSequences sequences = new ProducerSequences(random.nextInt(), List.of());
            found.put(key, sequences);
            expected.put(key, sequences);
        } else if (dice < 18) {
            long producerId = anyProducer(random);
            assertRemoved(
                    key -> key.producerId() == producerId, reported -> found.removeProducer(producerId, reported));
        } else {
            int topicId = 1 + random.nextInt(TOPICS);
            assertRemoved(
                    key -> key.partition().topicId() == topicId, reported -> found.removeTopic(topicId, reported));
        }
    }

    /** Checks that the removal reports each removed key. */
    private void assertRemoved(
            Predicate<ProducerSequences.Key> goes, Consumer<Consumer<ProducerSequences.Key>> removal) {
        Set<ProducerSequences.Key> reported = new HashSet<>();
        removal.accept(reported::add);
        assertThat(reported).isEqualTo(expected.keySet().stream().filter(goes).collect(Collectors.toSet()));
        expected.keySet().removeIf(goes);
    }

    private void assertAgrees() {
        assertThat(found.asMap()).isEqualTo(expected);
        assertThat(found.size()).isEqualTo(expected.size());
        assertThat(found.producers())
                .as("producers")
                .isEqualTo(expected.keySet().stream()
                        .map(ProducerSequences.Key::producerId)
                        .distinct()
                        .count());
        assertThat(found.topics())
                .as("topics")
                .isEqualTo(expected.keySet().stream()
                        .map(key -> key.partition().topicId())
                        .distinct()
                        .count());
        for (long producer = -2; producer < PRODUCERS; producer++) {
            for (int topic = 0; topic <= TOPICS + 1; topic++) {
                assertThat(List.copyOf(found.partitions(producer, topic)))
                        .as("partitions of topic %d with producer %d", topic, producer)
                        .isEqualTo(expectedPartitions(producer, topic));
            }
        }
    }

    private List<PartitionId> expectedPartitions(long producer, int topic) {
        return List.copyOf(expected.keySet().stream()
                .filter(key -> key.producerId() == producer)
                .map(ProducerSequences.Key::partition)
                .filter(partition -> partition.topicId() == topic)
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void lookupsMatchAPlainMapUnderRandomChanges() {
        Seeds.forEach(20, random -> {
            for (int i = 0; i < 100; i++) {
                change(random);
                assertAgrees();
                ProducerSequences.Key key = anyKey(random);
                assertThat(found.contains(key)).isEqualTo(expected.containsKey(key));
                assertThat(found.find(key)).isEqualTo(expected.getOrDefault(key, ProducerSequences.NONE));
            }
        });
    }

    @Test
    void removingProducersAndTopicsLeavesNoIndexEntries() {
        found.put(new ProducerSequences.Key(1, new PartitionId(1, 0)), ProducerSequences.NONE);
        found.put(new ProducerSequences.Key(1, new PartitionId(2, 0)), ProducerSequences.NONE);
        found.put(new ProducerSequences.Key(2, new PartitionId(2, 0)), ProducerSequences.NONE);
        found.removeTopic(2, key -> {});
        assertThat(found.producers()).isEqualTo(1);
        found.removeProducer(1, key -> {});
        assertThat(found.size() + found.producers() + found.topics()).isZero();
    }
}
