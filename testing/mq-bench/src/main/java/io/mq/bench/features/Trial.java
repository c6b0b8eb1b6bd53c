package io.mq.bench.features;

import io.mq.client.Admin;
import io.mq.client.GroupSettings;
import io.mq.client.QueueFigures;
import io.mq.client.TopicInfo;
import io.mq.client.TopicSettings;
import java.util.List;

/**
 * What a {@link Scenario} works with, for one API and one size. Everything outside {@link #measure} is preparation or
 * verification, and uses the Java client.
 */
final class Trial {

    final Testbed bed;
    final Driver driver;
    final Admin admin;
    final int size;

    private final int percent;
    private Cost cost = Cost.NONE;

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    @FunctionalInterface
    interface NumberedAction {
        void run(int number) throws Exception;
    }

    Trial(Testbed bed, Api api, int size, int percent) {
        this.bed = bed;
        this.driver = bed.driver(api);
        this.admin = bed.client().admin();
        this.size = size;
        this.percent = percent;
    }

    static int scaled(int amount, int percent) {
        return (int) Math.max(1, (long) amount * percent / 100);
    }

    /** Applies {@code --percent} to an amount other than the size. */
    int scaled(int amount) {
        return scaled(amount, percent);
    }

    /** Returns the sum of all measurements so far. */
    Cost cost() {
        return cost;
    }

    void measure(double operations, Action action) throws Exception {
        Cost before = bed.costSoFar();
        action.run();
        cost = cost.plus(operations, before, bed.costSoFar());
    }

    /** Measures operations that run one after the other. */
    void measureEach(int operations, NumberedAction action) throws Exception {
        measure(operations, () -> {
            for (int number = 0; number < operations; number++) {
                action.run(number);
            }
        });
    }

    static void expect(String what, long expected, long actual) {
        if (actual != expected) {
            throw new IllegalStateException("expected %,d %s, but found %,d".formatted(expected, what, actual));
        }
    }

    String topic(int partitions) {
        return topic(partitions, TopicSettings.NONE);
    }

    String topic(int partitions, TopicSettings settings) {
        return admin.createTopic(bed.newName(), partitions, settings).join().name();
    }

    /** Creates a topic with the given messages. */
    String topic(int partitions, Messages messages) throws Exception {
        String topic = topic(partitions);
        bed.driver(Api.GRPC).publish(topic, messages);
        return topic;
    }

    /** Creates a topic with the given messages, and a group of the same name. */
    String group(int partitions, Messages messages, GroupSettings settings) throws Exception {
        String topic = topic(partitions, messages);
        admin.alterGroup(topic, settings, List.of(topic)).join();
        return topic;
    }

    TopicInfo describe(String topic) {
        return admin.describeTopic(topic).join();
    }

    QueueFigures figures(String queue) {
        return admin.queue(queue, queue).figures().join().orElseThrow();
    }
}
