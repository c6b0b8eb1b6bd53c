package io.mq.core.broker.publish;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.producer.ProducerStates;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Limits the numbers of idempotent producers and of their partitions in each shard. A topic may use 7/8 of what the other
 * topics leave, so that its producers cannot lock out theirs.
 *
 * <p>Thread-safe and non-blocking.
 */
final class ProducerLimiter {

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Shards shards;
    private final Count producers;
    private final Count sequences;

    ProducerLimiter(Shards shards, int producersMax, int partitionsMax) {
        this.shards = shards;
        // The catalog shard also knows the producers that write only to other shards, but after a restart not their
        // topics.
        this.producers = new Count(
                "mq.limits.producers-max",
                "idempotent producers",
                producersMax,
                ProducerStates::size,
                (known, topic) -> Math.min(known.size(), Math.max(known.countOf(topic.id()), writersOf(topic))));
        this.sequences = new Count(
                "mq.limits.producer-partitions-max",
                "partitions of idempotent producers",
                partitionsMax,
                ProducerStates::sequencesSize,
                (known, topic) -> known.sequenceCountOf(topic.id()));
    }

    private Stream<ProducerStates> states() {
        return shards.all().stream().map(shard -> shard.state().producers());
    }

    private long writersOf(Topic topic) {
        return states().mapToLong(each -> each.countOf(topic.id()) - each.openedCountOf(topic.id()))
                .sum();
    }

    void requireRoomForProducer(long producerId, Topic topic, Shard shard) {
        ProducerStates known = shard.state().producers();
        if (known.find(producerId).isEmpty()) {
            producers.requireRoom(known, topic, "another producer");
        }
    }

    void requireRoomForSequences(long producerId, Topic topic, PartitionId partition) {
        ProducerStates known = shards.of(topic, partition.partition()).state().producers();
        if (!known.hasSequences(producerId, partition)) {
            sequences.requireRoom(known, topic, "another partition of a producer");
        }
    }

    private final class Count {
        private final int max;
        private final ToLongFunction<ProducerStates> total;
        private final ToLongBiFunction<ProducerStates, Topic> ofTopic;
        private final Capacity capacity;

        Count(
                String setting,
                String unit,
                int max,
                ToLongFunction<ProducerStates> total,
                ToLongBiFunction<ProducerStates, Topic> ofTopic) {
            this.max = max;
            this.total = total;
            this.ofTopic = ofTopic;
            this.capacity = shards.capacities()
                    .add(
                            Capacity.ofSetting(
                                    setting, unit, "retry when idle producers have expired, reuse producers,"),
                            this::fill,
                            this::holders);
        }

        private ProducerStates fullest() {
            return states().max(Comparator.comparingLong(total)).orElseThrow();
        }

        private Fill fill() {
            long used = total.applyAsLong(fullest());
            // Far below the limit, the headroom is not worth a scan of all topics.
            long largest = used < max / 2
                    ? 0
                    : Holder.largest(holders()).map(Holder::amount).orElse(0L);
            return new Fill(used, max - headroom(largest));
        }

        private Stream<Holder> holders() {
            ProducerStates known = fullest();
            return shards.state().topics().stream()
                    .map(topic -> Holder.topic(topic.name(), ofTopic.applyAsLong(known, topic)));
        }

        private static long headroom(long usedByTopic) {
            return usedByTopic / 7;
        }

        void requireRoom(ProducerStates known, Topic topic, String addition) {
            long free = max - total.applyAsLong(known);
            if (free <= headroom(ofTopic.applyAsLong(known, topic))) {
                String what = free <= 0 ? addition : addition + ", with the room that is kept for other topics,";
                throw capacity.exceededBy(what, max).retryAfter(RETRY);
            }
        }
    }
}
