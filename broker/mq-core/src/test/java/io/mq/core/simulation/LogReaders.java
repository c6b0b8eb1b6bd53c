package io.mq.core.simulation;

import io.mq.batch.RecordCodec;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.delivery.Delivery;
import io.mq.core.delivery.MessageSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.SubscriberAssignment;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.simulation.model.ModelGroup;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** The clients that read partitions in order: members of log groups, and readers without a group. */
record LogReaders(World world) {
    private record Received(int partition, long offset, String payload) {}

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
            String payload = Publishers.payloadOf(RecordCodec.decode(delivery.record()));
            received.add(new Received(delivery.partition(), delivery.offset(), payload));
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
        List<ModelMessage> messages = received.stream()
                .map(each -> group.topic().read(each.partition, each.offset, each.payload))
                .toList();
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
        for (Received each : fetch(topic.name(), partition, offset)) {
            topic.read(partition, each.offset, each.payload);
        }
    }

    private List<Received> fetch(String topic, int partition, long offset) {
        Reply<Fetched> reply = world.call(
                "fetch " + topic + "/" + partition + "@" + offset,
                broker -> broker.reader().fetch(topic, partition, offset, 2000, 1 << 20, Duration.ZERO));
        return reply.toOptional().stream()
                .flatMap(fetched -> fetched.messages().stream())
                .map(message -> new Received(partition, message.offset(), Publishers.payloadOf(message.record())))
                .toList();
    }

    /** Returns all messages of a topic that can be read now. */
    Set<ModelMessage> readAll(ModelTopic topic) {
        return readAll(topic.name()).stream()
                .map(each -> topic.read(each.partition, each.offset, each.payload))
                .collect(Collectors.toSet());
    }

    private List<Received> readAll(String topic) {
        List<Received> all = new ArrayList<>();
        var described =
                world.machine.ask(broker -> broker.topics().describe(topic).partitions());
        for (var partition : described.toOptional().orElse(List.of())) {
            for (long offset = partition.start(); offset < partition.end(); ) {
                List<Received> page = fetch(topic, partition.partition(), offset);
                all.addAll(page);
                offset = 1 + (page.isEmpty() ? offset : page.get(page.size() - 1).offset);
            }
        }
        return all;
    }

    Set<ModelMessage> readDeadLetters(ModelTopic topic) {
        return readAll(topic.name() + ".dlq").stream()
                .map(each -> topic.identify(each.payload))
                .collect(Collectors.toSet());
    }
}
