package io.mq.core.simulation;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.Broker;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelMessage.Presence;
import io.mq.core.simulation.model.ModelTopic;
import io.mq.core.simulation.model.TopicRules;
import io.mq.core.simulation.model.Violation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The clients that publish, schedule and cancel messages. */
final class Publishers {
    static final String FILTER = "color = 'red'";

    /** More than a page of the delay index, and more than a queue reads ahead. */
    private static final int MANY_MESSAGES = 1100;
    /** How late a scheduled message may be. It includes an election and a retry. */
    private static final int DUE_MILLIS_MAX = 3_000;

    /** A tombstone has no payload, so this header identifies it. */
    private static final String TOMBSTONE_HEADER = "id";

    private final World world;
    private final Scenario scenario;
    private final Deque<Runnable> cancellations = new ArrayDeque<>();

    private final List<UsedId> usedIds = new ArrayList<>();

    /** @param millisMin a lower bound of the start of the window */
    private record UsedId(Draft draft, Optional<DeduplicationId> id, long millisMin) {}

    /** Messages that are about to be published together. */
    record Draft(ModelTopic topic, int partition, List<ModelMessage> messages, Due due, Compression codec) {
        RecordBatch batch() {
            // The broker sees the create times in a compressed batch only if the topic is compacted.
            BatchBuilder builder = new BatchBuilder(topic.rules().compaction().isPresent() ? codec : Compression.NONE);
            messages.forEach(message -> builder.add(toRecord(message)));
            return builder.build();
        }

        void stored(Published published) {
            long offset = published.offset();
            for (ModelMessage message : messages) {
                message.seenAt(offset++);
                if (!published.isDuplicate()) {
                    message.seenWithTime(published.appendTime().toEpochMilli());
                }
            }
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
        return draft(topic, scenario.random.nextInt(topic.partitions()), count, bytes, delayMillis);
    }

    /** Returns a message that must never be stored, such as one with a deduplication id that is in use. */
    Draft forbiddenIn(ModelTopic topic, int partition) {
        Draft repeat = draft(topic, partition, 1, 10, 0);
        repeat.setPresence(Presence.ABSENT);
        return repeat;
    }

    Optional<DeduplicationId> newId() {
        return DeduplicationId.parse("id", "id-" + world.nextId());
    }

    Draft draft(ModelTopic topic, int partition, int count, int bytes, long delayMillis) {
        List<ModelMessage> messages = new ArrayList<>();
        while (messages.size() < count) {
            messages.add(topic.add(partition, anyContent(topic, count, bytes), delayMillis));
        }
        Compression codec = scenario.chance(30) ? Compression.LZ4 : Compression.NONE;
        return new Draft(topic, partition, messages, new Due.After(Duration.ofMillis(delayMillis)), codec);
    }

    private ModelMessage.Content anyContent(ModelTopic topic, int count, int bytes) {
        int id = world.nextId();
        Optional<String> key;
        if (topic.isCompactable()) {
            // A key of its own lets a message survive between removed ones. Without a key, it may be refused.
            key = scenario.chance(97)
                    ? Optional.of(scenario.oneOf("a", "a", "b", "c", "d", "k" + id))
                    : Optional.empty();
        } else {
            key = count < MANY_MESSAGES && scenario.chance(scenario.has(Feature.FEW_KEYS) ? 90 : 20)
                    ? Optional.of(scenario.oneOf("a", "b", "c"))
                    : Optional.empty();
        }
        boolean isTombstone = topic.isCompactable() ? scenario.chance(25) : scenario.uses(Feature.KAFKA, 5);
        return new ModelMessage.Content(
                id,
                isTombstone ? 0 : bytes,
                key,
                scenario.chance(60),
                !topic.isCompactable() && scenario.uses(Feature.EXPIRY, 15) ? 3_000 : TopicRules.UNLIMITED,
                scenario.uses(Feature.KAFKA, 50)
                        ? OptionalLong.of(world.clock.millis() + scenario.random.nextInt(-100_000, 100_000))
                        : OptionalLong.empty(),
                isTombstone);
    }

    static boolean hasPriority(ModelMessage message) {
        return message.content().id() % 7 == 0;
    }

    static Record toRecord(ModelMessage message) {
        ModelMessage.Content content = message.content();
        List<Record.Header> headers = new ArrayList<>();
        if (hasPriority(message)) {
            headers.add(new Record.Header(Priority.HEADER, Integer.toString(content.id() % 10)));
        }
        if (content.isRed()) {
            headers.add(new Record.Header("color", "red"));
        }
        if (content.ttlMillis() != TopicRules.UNLIMITED) {
            headers.add(new Record.Header("mq.ttl", Long.toString(content.ttlMillis())));
        }
        if (content.isTombstone()) {
            headers.add(new Record.Header(TOMBSTONE_HEADER, content.payload()));
        }
        return new Record(
                content.key().map(Records::bytes),
                Records.bytes(content.isTombstone() ? "" : content.payload()),
                headers,
                content.createTimeMillis(),
                content.isTombstone());
    }

    static String payloadOf(Record record) {
        return record.isTombstone()
                ? record.lastHeaderValue(TOMBSTONE_HEADER)
                : new String(Records.content(record.payload()), StandardCharsets.UTF_8);
    }

    void publish() {
        for (int i = scenario.oneOf(1, 1, 4); i > 0; i--) {
            Draft draft = draft();
            if (scenario.uses(Feature.DEDUPLICATION, 60)) {
                sendWithId(draft, 1);
            } else {
                send(draft, draft.batch());
            }
        }
    }

    void publishTo(ModelTopic topic, int batches) {
        for (int i = 0; i < batches; i++) {
            Draft draft = draft(topic, 0, scenario.oneOf(1, 2, 4), 100, 0);
            send(draft, draft.batch());
        }
    }

    List<ModelMessage> publishKey(ModelTopic topic, String key, int count) {
        List<ModelMessage> messages = new ArrayList<>();
        while (messages.size() < count) {
            var content = new ModelMessage.Content(
                    world.nextId(),
                    10,
                    Optional.of(key),
                    scenario.chance(95),
                    TopicRules.UNLIMITED,
                    OptionalLong.empty(),
                    false);
            messages.add(topic.add(0, content, 0));
        }
        Draft draft = new Draft(topic, 0, messages, Due.NOW, Compression.NONE);
        send(draft, draft.batch());
        return messages;
    }

    void scheduleMany() {
        if (scenario.chance(10)) {
            Draft draft = draft(MANY_MESSAGES, 0, scenario.oneOf(4_000, 90_000));
            send(draft, draft.batch());
        }
    }

    /** Publishes more than a queue reads ahead, so that urgent messages must be admitted early. */
    void publishBacklog() {
        if (scenario.chance(10)) {
            Draft draft = draft(MANY_MESSAGES, 0, 0);
            send(draft, draft.batch());
        }
    }

    /** Sends one batch twice with a deduplication id. */
    void publishWithId() {
        sendWithId(draft(), 2);
    }

    void sendWithId(Draft draft, int attempts) {
        UsedId used = new UsedId(draft, newId(), world.clock.millis());
        Presence first = Presence.ABSENT;
        for (int attempt = 0; attempt < attempts && world.clock.millis() < used.millisMin + 1_000; attempt++) {
            first = Collections.min(List.of(first, send(draft, draft.batch(), withId(draft, used.id))));
        }
        draft.setPresence(first);
        if (first == Presence.ACKNOWLEDGED) {
            usedIds.add(used);
        }
    }

    /** Sends a batch of a new Kafka producer, and then one that reaches the journal but is a duplicate or is refused. */
    void sendWithBadSuccessor(Draft draft) {
        long producerId = world.nextId();
        if (sendFromKafka(draft, producerId, 0) != Presence.ACKNOWLEDGED) {
            return;
        }
        if (scenario.chance(50)) {
            sendFromKafka(draft, producerId, 0);
            draft.setPresence(Presence.ACKNOWLEDGED);
        } else {
            Draft afterGap = forbiddenIn(draft.topic, draft.partition);
            sendFromKafka(afterGap, producerId, draft.messages.size() + 1);
            afterGap.setPresence(Presence.ABSENT);
        }
    }

    private Presence sendFromKafka(Draft draft, long producerId, int sequence) {
        RecordBatch batch = draft.batch();
        batch.stampProducer(producerId, 0, sequence);
        return send(
                draft,
                batch,
                broker -> broker.batchPublisher()
                        .publishFromKafka(
                                broker.topics().describe(draft.topic.name()).topic(), draft.partition, batch));
    }

    /** Uses an id again for another message, in any partition. */
    void repeatId() {
        usedIds.removeIf(used -> !isInUse(used));
        scenario.anyOf(usedIds).ifPresent(used -> {
            Draft repeat = draft(used.draft.topic, scenario.random.nextInt(used.draft.topic.partitions()), 1, 10, 0);
            Reply<Published> reply = world.call("repeat an id with " + repeat, withId(repeat, used.id));
            if (isInUse(used)) {
                repeat.setPresence(Presence.ABSENT);
                Violation.require(!reply.isOk() || reply.value().isDuplicate(), "an id is forgotten", repeat);
            }
        });
    }

    private boolean isInUse(UsedId used) {
        return world.topics.contains(used.draft.topic)
                && world.clock.stamp() < used.millisMin + scenario.deduplicationWindow.toMillis();
    }

    /** Checks that messages are appended soon after their due time, unless damage or a full disk may delay them. */
    void awaitDue(ModelTopic topic) {
        if (world.hasDamage || scenario.has(Feature.FULL_DISK)) {
            return;
        }
        long scheduledMax = topic.scheduledMax();
        for (int waited = 0;
                world.machine
                                .ask(broker ->
                                        broker.topics().describe(topic.name()).scheduled())
                                .toOptional()
                                .orElse(0L)
                        > scheduledMax;
                waited += 200) {
            Violation.require(waited < DUE_MILLIS_MAX, "a scheduled message is late", topic);
            world.sleep(200);
        }
    }

    private static Function<Broker, CompletableFuture<Published>> withId(Draft draft, Optional<DeduplicationId> id) {
        return broker -> broker.batchPublisher()
                .publish(
                        draft.topic.name(),
                        OptionalInt.of(draft.partition),
                        draft.batch(),
                        Optional.empty(),
                        draft.due,
                        id);
    }

    Presence send(Draft draft, RecordBatch batch) {
        return send(
                draft,
                batch,
                broker -> broker.batchPublisher()
                        .publish(
                                draft.topic.name(),
                                OptionalInt.of(draft.partition),
                                batch,
                                Optional.empty(),
                                draft.due));
    }

    private Presence send(Draft draft, RecordBatch batch, Function<Broker, CompletableFuture<Published>> request) {
        Reply<Published> reply = world.machine.call(request);
        draft.setPresence(reply.presence());
        if (reply.isOk() && reply.value().scheduleId().isPresent()) {
            cancellations.push(() -> cancel(draft, reply.value().scheduleId().get()));
        } else if (reply.isOk()) {
            draft.stored(reply.value());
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

    /**
     * Forgets the schedule ids, which a restored node gives to other messages, and the ids that it may lack.
     *
     * @param lost the messages that a recovery has reported as lost, whose ids must be free again
     */
    void restart(Set<ModelMessage> lost) {
        for (UsedId used : usedIds) {
            if (lost.containsAll(used.draft.messages) && used.draft.due.equals(Due.NOW)) {
                Draft again = draft(used.draft.topic, used.draft.partition, 1, 10, 0);
                Reply<Published> reply = world.call("replace a lost message by " + again, withId(again, used.id));
                Violation.require(!reply.isOk() || !reply.value().isDuplicate(), "a lost message keeps its id", used);
            }
        }
        cancellations.clear();
        usedIds.clear();
    }
}
