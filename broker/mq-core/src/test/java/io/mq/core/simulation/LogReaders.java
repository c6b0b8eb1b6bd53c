package io.mq.core.simulation;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.Records;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.fetch.FetchedBatches;
import io.mq.core.delivery.Delivery;
import io.mq.core.delivery.MessageSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.SubscriberAssignment;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.simulation.model.ModelCompaction;
import io.mq.core.simulation.model.ModelGroup;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelTopic;
import io.mq.core.simulation.model.Violation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** The clients that read partitions in order: members of log groups, and readers without a group. */
record LogReaders(World world) {
    private record Received(int partition, long offset, long appendMillis, Record record) {
        ModelMessage checkIn(ModelTopic topic) {
            ModelMessage message = topic.read(partition, offset, Publishers.payloadOf(record));
            Violation.require(record.equals(Publishers.toRecord(message)), "a message has changed", message);
            message.seenWithTime(appendMillis);
            return message;
        }
    }

    private static final class Member implements MessageSubscriber {
        private final List<Received> received = new ArrayList<>();
        private final Map<Integer, Long> generations = new HashMap<>();
        private final int messagesMax;
        private String ending = "";

        Member(int messagesMax) {
            this.messagesMax = messagesMax;
        }

        @Override
        public boolean isReady() {
            return received.size() < messagesMax;
        }

        @Override
        public void assigned(SubscriberAssignment assignment) {
            generations.put(assignment.partition().partition(), assignment.generation());
        }

        @Override
        public void deliver(Delivery delivery) {
            Record copy = RecordCodec.decode(ByteBuffer.wrap(Records.content(delivery.record())));
            received.add(new Received(delivery.partition(), delivery.offset(), delivery.appendTimeMillis(), copy));
        }

        @Override
        public void end(BrokerException reason) {
            ending = reason.getMessage();
        }
    }

    /** Joins a log group, commits what arrives within the given time, and leaves. */
    void consume(ModelGroup group, int messagesMax, long millis) {
        Member member = new Member(messagesMax);
        var request = new SubscribeRequest(
                group.topic().name(), group.name(), "reader", "test", OptionalInt.empty(), StartPosition.EARLIEST);
        Reply<Subscription> joined =
                world.machine.ask(broker -> broker.consumers().subscribe(request, member));
        world.sleep(millis);
        world.log("consume " + member.received.size() + " for " + group + ": " + joined + " " + member.ending);
        member.received.stream()
                .collect(Collectors.groupingBy(Received::partition))
                .forEach((partition, received) -> commit(group, received, member.generations.get(partition)));
        world.machine.ask(broker -> {
            joined.toOptional().ifPresent(Subscription::cancel);
            return null;
        });
        // The member leaves in the background.
        world.sleep(10);
    }

    private void commit(ModelGroup group, List<Received> received, long generation) {
        List<ModelMessage> messages =
                received.stream().map(each -> each.checkIn(group.topic())).toList();
        messages.forEach(group::delivered);
        // After an election, the member may have started again at the committed offset.
        Received last = Collections.max(received, Comparator.comparingLong(Received::offset));
        String topic = group.topic().name();
        Reply<?> reply = world.call(
                "commit " + messages + " for " + group,
                broker -> world.scenario.chance(50)
                        ? broker.groups().commit(group.name(), topic, last.partition, last.offset + 1, "")
                        : broker.groups().commit(group.name(), topic, last.partition, last.offset + 1, "", generation));
        messages.forEach(message -> group.acked(message, reply.isOk()));
    }

    /** Reads a few messages from a random offset. */
    void fetch(ModelTopic topic) {
        int partition = world.scenario.random.nextInt(topic.partitions());
        long offset = world.scenario.random.nextLong(topic.messagesOf(partition).count() + 1);
        (world.scenario.chance(50)
                        ? fetch(topic.name(), partition, offset).orElse(List.of())
                        : fetchBatches(topic.name(), partition, offset))
                .forEach(each -> each.checkIn(topic));
    }

    /** Returns empty if the fetch fails. */
    private Optional<List<Received>> fetch(String topic, int partition, long offset) {
        Reply<Fetched> reply = world.call(
                "fetch " + topic + "/" + partition + "@" + offset,
                broker -> broker.reader().fetch(topic, partition, offset, 2000, 1 << 20, Duration.ZERO));
        return reply.toOptional()
                .map(fetched -> fetched.messages().stream()
                        .map(each -> new Received(
                                partition, each.offset(), each.appendTime().toEpochMilli(), each.record()))
                        .toList());
    }

    private List<Received> fetchBatches(String topic, int partition, long offset) {
        Reply<FetchedBatches> reply = world.call(
                "fetch batches of " + topic + "/" + partition + "@" + offset,
                broker -> broker.reader().fetchBatches(topic, partition, offset, 1 << 20, Duration.ZERO));
        ByteBuffer bytes = reply.toOptional().map(FetchedBatches::batches).orElse(ByteBuffer.allocate(0));
        List<Received> received = new ArrayList<>();
        for (int at = 0; at < bytes.limit(); at += RecordBatch.frameSize(bytes, at)) {
            RecordBatch batch = RecordBatch.wrap(bytes.slice(at, RecordBatch.frameSize(bytes, at)));
            long next = batch.baseOffset();
            Violation.require(!batch.isServerOnly(), "a client gets a batch that it cannot read", next);
            for (ByteBuffer encoded : batch.records()) {
                Record record = RecordCodec.decode(encoded);
                Violation.require(
                        record.createTimeMillis().orElse(batch.appendTimeMillis()) <= batch.latestTimeMillis(),
                        "a batch's latest time is too early",
                        next);
                received.add(new Received(partition, next++, batch.appendTimeMillis(), record));
            }
        }
        return received;
    }

    /** Returns all messages of a topic that can be read now, and checks what compaction has left. */
    Set<ModelMessage> readAll(ModelTopic topic) {
        long startMillis = world.clock.forwardMillis();
        Replay replay = replay(topic.name());
        Set<ModelMessage> read =
                replay.received.stream().map(each -> each.checkIn(topic)).collect(Collectors.toSet());
        if (topic.isOnHold()
                && world.machine
                        .ask(broker -> broker.retentionHold().warning())
                        .toOptional()
                        .flatMap(warning -> warning)
                        .isEmpty()) {
            topic.endHold();
        }
        new ModelCompaction(topic).checkRead(read);
        if (replay.isComplete && topic.isCompactable()) {
            world.applyRules();
            new ModelCompaction(topic).checkReplay(read, replay.ends, startMillis);
        }
        return read;
    }

    boolean canReadAll(ModelTopic topic) {
        return replay(topic.name()).isComplete;
    }

    /** @param isComplete whether no request has failed */
    private record Replay(List<Received> received, List<Long> ends, boolean isComplete) {}

    private Replay replay(String topic) {
        List<Received> all = new ArrayList<>();
        List<Long> ends = new ArrayList<>();
        var described =
                world.machine.ask(broker -> broker.topics().describe(topic).partitions());
        boolean isComplete = described.isOk();
        for (var partition : described.toOptional().orElse(List.of())) {
            ends.add(partition.end());
            for (long offset = partition.start(); offset < partition.end(); ) {
                Optional<List<Received>> fetched = fetch(topic, partition.partition(), offset);
                isComplete &= fetched.isPresent();
                List<Received> page = fetched.orElse(List.of());
                all.addAll(page);
                offset = 1 + (page.isEmpty() ? offset : page.getLast().offset);
            }
        }
        return new Replay(all, ends, isComplete);
    }

    Set<ModelMessage> readDeadLetters(ModelTopic topic) {
        List<Received> letters = replay(topic.name() + ".dlq").received;
        // The headers have the group and the time of the failure.
        Violation.require(
                world.hasLostState
                        || letters.stream().map(Received::record).distinct().count() == letters.size(),
                "a dead letter is stored twice",
                topic);
        return letters.stream()
                .map(each -> topic.identify(Publishers.payloadOf(each.record)))
                .collect(Collectors.toSet());
    }
}
