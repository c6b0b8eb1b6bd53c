package io.mq.core.simulation;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelMessage.Presence;
import io.mq.core.simulation.model.ModelTopic;
import io.mq.core.simulation.model.TopicRules;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The clients that publish, schedule and cancel messages. */
final class Publishers {
    static final String FILTER = "color = 'red'";

    /** More than a page of the delay index, and more than a queue reads ahead. */
    private static final int MANY_MESSAGES = 1100;

    private final World world;
    private final Scenario scenario;
    private final Deque<Runnable> cancellations = new ArrayDeque<>();

    /** Messages that are about to be published together. */
    record Draft(ModelTopic topic, int partition, List<ModelMessage> messages, Due due) {
        RecordBatch batch() {
            return RecordBatch.of(messages.stream().map(Publishers::toRecord).toList());
        }

        void setPresence(Presence presence) {
            messages.forEach(message -> message.setPresence(presence));
        }

        @Override
        public String toString() {
            return messages.size() + " from " + messages.get(0) + (due.equals(Due.NOW) ? "" : " " + due);
        }
    }

    Publishers(World world) {
        this.world = world;
        this.scenario = world.scenario;
    }

    Draft draft() {
        int count = scenario.oneOf(1, 1, 2, 4);
        int bytes =
                scenario.uses(Feature.LARGE_BATCHES, 15) ? Scenario.LARGE_BYTES / count : scenario.oneOf(10, 200, 600);
        return draft(count, bytes, scenario.uses(Feature.DELAY, 25) ? scenario.oneOf(300, 4_000, 20_000, 90_000) : 0);
    }

    private Draft draft(int count, int bytes, long delayMillis) {
        ModelTopic topic = world.anyTopic();
        int partition = scenario.random.nextInt(topic.partitions());
        List<ModelMessage> messages = new ArrayList<>();
        while (messages.size() < count) {
            boolean hasKey = count < MANY_MESSAGES && scenario.chance(20);
            var content = new ModelMessage.Content(
                    world.nextId(),
                    bytes,
                    hasKey ? Optional.of(scenario.oneOf("a", "b", "c")) : Optional.empty(),
                    scenario.chance(60),
                    scenario.uses(Feature.EXPIRY, 15) ? 3_000 : TopicRules.UNLIMITED);
            messages.add(topic.add(partition, content, delayMillis));
        }
        return new Draft(topic, partition, messages, new Due.After(Duration.ofMillis(delayMillis)));
    }

    private static Record toRecord(ModelMessage message) {
        ModelMessage.Content content = message.content();
        List<Record.Header> headers = new ArrayList<>();
        if (content.isRed()) {
            headers.add(new Record.Header("color", "red"));
        }
        if (content.ttlMillis() != TopicRules.UNLIMITED) {
            headers.add(new Record.Header("mq.ttl", Long.toString(content.ttlMillis())));
        }
        return new Record(content.key().map(Records::bytes), Records.bytes(content.payload()), headers);
    }

    static String payloadOf(Record record) {
        return new String(Records.content(record.payload()), StandardCharsets.UTF_8);
    }

    void publish() {
        for (int i = scenario.oneOf(1, 1, 4); i > 0; i--) {
            Draft draft = draft();
            send(draft, draft.batch());
        }
    }

    void scheduleMany() {
        if (scenario.chance(10)) {
            Draft draft = draft(MANY_MESSAGES, 0, scenario.oneOf(4_000, 90_000));
            send(draft, draft.batch());
        }
    }

    /** Sends one batch twice as an idempotent producer. The model notices if it is stored twice. */
    void publishIdempotently() {
        Draft draft = draft(2, 100, 0);
        long producer = world.nextId();
        var request = new ProducerOpenRequest(
                draft.topic.name(),
                producer,
                scenario.oneOf(OptionalInt.empty(), OptionalInt.of(0)),
                OptionalInt.empty());
        var opened =
                world.call("open a producer", broker -> broker.batchPublisher().start(request));
        Presence first = Presence.ABSENT;
        for (int attempt = 0; opened.isOk() && attempt < 2; attempt++) {
            RecordBatch batch = draft.batch();
            batch.stampProducer(producer, opened.value().producer().epoch(), 0);
            first = Collections.min(List.of(first, send(draft, batch)));
        }
        draft.setPresence(first);
    }

    private Presence send(Draft draft, RecordBatch batch) {
        Reply<Published> reply = world.machine.call(broker -> broker.batchPublisher()
                .publish(draft.topic.name(), OptionalInt.of(draft.partition), batch, Optional.empty(), draft.due));
        draft.setPresence(reply.presence());
        if (reply.isOk() && reply.value().scheduleId().isPresent()) {
            cancellations.push(() -> cancel(draft, reply.value().scheduleId().get()));
        } else if (reply.isOk()) {
            long offset = reply.value().offset();
            for (ModelMessage message : draft.messages) {
                message.seenAt(offset++);
            }
        }
        world.log("publish " + draft + ", " + batch.sizeInBytes() + " bytes: " + reply);
        return reply.presence();
    }

    void cancelScheduled() {
        Optional.ofNullable(cancellations.poll()).ifPresent(Runnable::run);
    }

    private void cancel(Draft draft, String scheduleId) {
        ModelMessage message = draft.messages.get(0);
        Reply<?> reply =
                world.call("cancel " + message, broker -> broker.publisher().cancel(draft.topic.name(), scheduleId));
        if (!reply.failedWith(Reason.MESSAGE_NOT_FOUND)) {
            message.setPresence(reply.isOk() ? Presence.ABSENT : Presence.UNKNOWN);
        }
    }

    /** Forgets the schedule ids, which a restored node gives to other messages. */
    void restart() {
        cancellations.clear();
    }
}
