package io.mq.core.simulation;

import io.mq.batch.RecordBatch;
import io.mq.batch.VerbatimBatches;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelMessage.Presence;
import io.mq.core.simulation.model.ModelTopic;
import io.mq.core.simulation.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Idempotent producers, either mq's or Kafka's. They outlive restarts and elections, and repeat their recent batches at
 * any time. The model notices if one is stored twice.
 */
final class Producers {
    private static final int PRODUCERS_MAX = 2;
    /** The time that a call may need to reach the journal. */
    private static final long CALL_MILLIS = 12_000;

    private final World world;
    private final Scenario scenario;
    private final Publishers publishers;
    private final boolean isKafka;
    private final List<Producer> producers = new ArrayList<>();

    private record Batch(Publishers.Draft draft, int sequence) {}

    Producers(World world, Publishers publishers, boolean isKafka) {
        this.world = world;
        this.scenario = world.scenario;
        this.publishers = publishers;
        this.isKafka = isKafka;
    }

    void work() {
        producers.removeIf(producer -> !producer.isRemembered());
        if (producers.isEmpty() || (producers.size() < PRODUCERS_MAX && scenario.chance(30))) {
            Producer producer = new Producer();
            if (isKafka || producer.tryOpen()) {
                producers.add(producer);
            }
        }
        scenario.anyOf(producers).ifPresent(Producer::work);
    }

    /** Lets each producer repeat a batch, as it does after a broken connection. */
    void reconnect() {
        producers.forEach(Producer::repeat);
    }

    /** Replaces the producers after a restore or recovery, which must have fenced mq's own. */
    void restart() {
        if (!isKafka) {
            producers.forEach(producer -> producer.checkFenced(producer.epoch));
        }
        producers.clear();
    }

    /** Writes to one partition. */
    private final class Producer {
        private final long id = world.nextId();
        private final ModelTopic topic = world.anyTopic();
        private final int partition = scenario.random.nextInt(topic.partitions());
        /** The acknowledged batches that mq must still recognize. */
        private final List<Batch> recent = new ArrayList<>();

        private int epoch;
        private int sequence = isKafka ? scenario.oneOf(0, 7, Integer.MAX_VALUE - 1, Integer.MAX_VALUE) : 0;
        /** A lower bound of the time from which the expiration counts. */
        private long usedMillisMin = world.clock.millis();
        /** The batch whose outcome is unknown, or null. */
        private Batch inDoubt;

        boolean isRemembered() {
            return world.topics.contains(topic)
                    && world.clock.stamp() + CALL_MILLIS < usedMillisMin + scenario.producerExpiration.toMillis();
        }

        boolean tryOpen() {
            var request = new ProducerOpenRequest(
                    topic.name(),
                    id,
                    epoch == 0 && scenario.chance(50) ? OptionalInt.empty() : OptionalInt.of(epoch),
                    OptionalInt.empty());
            usedMillisMin = Math.min(usedMillisMin, world.clock.millis());
            var opened = world.call(
                    "open producer " + id, broker -> broker.batchPublisher().start(request));
            opened.toOptional().ifPresent(started -> epoch = started.producer().epoch());
            return opened.isOk();
        }

        void work() {
            for (int i = scenario.oneOf(1, 1, 1, 2, 2, 1, 1, 18); i > 0 && isRemembered(); i--) {
                sendNext();
            }
            repeat();
            if (!isKafka && isRemembered() && scenario.chance(20)) {
                if (tryOpen()) {
                    checkFenced(epoch - 1);
                } else {
                    producers.remove(this);
                }
            }
        }

        void checkFenced(int oldEpoch) {
            Reply<?> reply = call(new Batch(publishers.forbiddenIn(topic, partition), sequence), oldEpoch);
            Violation.require(
                    !reply.isOk() && !reply.failedWith(Reason.SEQUENCE_GAP), "an old epoch is not fenced", id);
        }

        private void sendNext() {
            Batch batch = inDoubt != null
                    ? inDoubt
                    : new Batch(publishers.draft(topic, partition, scenario.oneOf(1, 2), 20, 0), sequence);
            Presence told = send(batch).presence();
            if (told == Presence.ACKNOWLEDGED) {
                inDoubt = null;
                sequence = (sequence + batch.draft.messages().size()) & Integer.MAX_VALUE;
                recent.add(batch);
            } else if (told == Presence.UNKNOWN) {
                inDoubt = batch;
            } else if (inDoubt == null) {
                batch.draft.setPresence(Presence.ABSENT);
            }
            if (recent.size() + (inDoubt == null ? 0 : 1) > (isKafka ? 5 : 16)) {
                recent.remove(0);
            }
        }

        void repeat() {
            if (isRemembered() && inDoubt != null) {
                sendNext();
            }
            if (isRemembered() && !recent.isEmpty()) {
                send(recent.get(scenario.oneOf(
                        0,
                        Math.max(0, recent.size() - scenario.oneOf(1, 2, 3)),
                        scenario.random.nextInt(recent.size()))));
            }
        }

        private Reply<Published> send(Batch batch) {
            long startMillis = world.clock.millis();
            Reply<Published> reply = call(batch, epoch);
            Violation.require(
                    Stream.of(
                                    Reason.SEQUENCE_GAP,
                                    Reason.SEQUENCE_FORGOTTEN,
                                    Reason.PRODUCER_NOT_FOUND,
                                    Reason.PRODUCER_FENCED)
                            .noneMatch(reply::failedWith),
                    "a producer's state is lost",
                    reply);
            reply.toOptional().ifPresent(batch.draft::stored);
            if (reply.isOk() && !reply.value().isDuplicate()) {
                usedMillisMin = startMillis;
            }
            return reply;
        }

        private Reply<Published> call(Batch batch, int withEpoch) {
            RecordBatch stamped =
                    isKafka && id % 3 != 0 ? VerbatimBatches.of(batch.draft.batch()) : batch.draft.batch();
            stamped.stampProducer(id, withEpoch, batch.sequence);
            batch.draft.messages().forEach(ModelMessage::sent);
            usedMillisMin = Math.min(usedMillisMin, world.clock.millis());
            return world.call(
                    "producer " + id + " sends " + batch + " in epoch " + withEpoch,
                    broker -> isKafka
                            ? broker.batchPublisher()
                                    .publishFromKafka(
                                            broker.topics()
                                                    .describe(topic.name())
                                                    .topic(),
                                            partition,
                                            stamped)
                            : broker.batchPublisher()
                                    .publish(
                                            topic.name(),
                                            OptionalInt.of(partition),
                                            stamped,
                                            Optional.empty(),
                                            Due.NOW));
        }
    }
}
