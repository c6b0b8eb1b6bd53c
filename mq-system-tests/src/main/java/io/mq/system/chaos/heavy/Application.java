package io.mq.system.chaos.heavy;

import io.mq.proto.CreateTopicRequest;
import io.mq.proto.DeleteConsumerGroupRequest;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.TopicConfig;
import io.mq.system.cluster.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** One run of an {@link Operation}: its connection, what it was promised, and what it leaves to delete. Thread-safe. */
final class Application {

    private final String name;
    private final Round round;
    private final Node node;
    private final Api api;
    private final LongAdder answeredCalls = new LongAdder();
    private final Queue<String> steps = new ConcurrentLinkedQueue<>();
    private final Queue<Promise> promises = new ConcurrentLinkedQueue<>();
    private final Queue<Consumer<Api>> deletions = new ConcurrentLinkedQueue<>();

    /** @param name unique in the run; the names of its topics, groups and users begin with it */
    Application(String name, Round round, Node node) {
        this.name = name;
        this.round = round;
        this.node = node;
        this.api = round.own(new Api(node));
    }

    String name() {
        return name;
    }

    Round round() {
        return round;
    }

    Node node() {
        return node;
    }

    /** Notes a step with the sizes that were drawn for it, for the report of a failure. */
    void begins(String step) {
        steps.add(step);
    }

    /** See {@link Round#call}. */
    <T> T call(Function<Api, T> call) {
        T answer = round.call(() -> call.apply(api));
        answeredCalls.increment();
        return answer;
    }

    void send(Consumer<Api> call) {
        round.send(() -> call.accept(api));
        answeredCalls.increment();
    }

    long answeredCalls() {
        return answeredCalls.sum();
    }

    /** Runs tasks 0 to {@code tasks - 1} on so many threads, and waits for them. A refused thread leaves out its rest. */
    void inParallel(int threads, int tasks, Dice dice, BiConsumer<Integer, Dice> task) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int thread = 0; thread < Math.min(threads, tasks); thread++) {
            int first = thread;
            Dice own = dice.split();
            running.add(round.start(name, () -> {
                for (int i = first; i < tasks && !round.isOver(); i += threads) {
                    task.accept(i, own);
                }
            }));
        }
        running.forEach(CompletableFuture::join);
    }

    /** Creates a topic that keeps everything, with the promise that it will. */
    Topic createTopic(String suffix, int partitions) {
        return createTopic(suffix, partitions, TopicConfig.getDefaultInstance());
    }

    /** A topic with a retention promises nothing by itself. */
    Topic createTopic(String suffix, int partitions, TopicConfig config) {
        Topic topic = new Topic(this, name + suffix, partitions);
        deleteLater(api -> deleteTopic(api, topic.name()));
        send(api -> api.grpc()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic.name())
                        .setPartitions(partitions)
                        .setConfig(config)
                        .build()));
        if (!config.hasRetention() && !config.hasRetentionBytes()) {
            expect(topic.ledger());
        }
        return topic;
    }

    private static void deleteTopic(Api api, String topic) {
        for (String each : List.of(topic, topic + ".dlq")) {
            ifPresent(() -> api.grpc()
                    .deleteTopic(DeleteTopicRequest.newBuilder().setName(each).build()));
        }
    }

    /** The name for a group, which is deleted with the rest. */
    String group(String suffix) {
        String group = name + suffix;
        deleteLater(api -> api.grpc()
                .deleteConsumerGroup(DeleteConsumerGroupRequest.newBuilder()
                        .setConsumerGroup(group)
                        .build()));
        return group;
    }

    /** Makes a call whose topic, group or user may be gone, and returns whether it was there. */
    static boolean ifPresent(Runnable call) {
        try {
            return Api.attempt(() -> {
                call.run();
                return true;
            });
        } catch (FailedCall e) {
            if (e.reason().endsWith("_NOT_FOUND") || e.reason().equals("TOPIC_DELETED")) {
                return false;
            }
            throw e;
        }
    }

    void expect(Promise promise) {
        promises.add(promise);
    }

    void deleteLater(Consumer<Api> deletion) {
        deletions.add(deletion);
    }

    List<Promise> promises() {
        return List.copyOf(promises);
    }

    List<Consumer<Api>> deletions() {
        return List.copyOf(deletions);
    }

    @Override
    public String toString() {
        return "%s at %s, after %d calls: %s".formatted(name, node.id(), answeredCalls(), String.join("; ", steps));
    }
}
