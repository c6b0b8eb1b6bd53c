package io.mq.system.kafka;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.mq.system.kafka.History.Phase;
import io.mq.system.kafka.History.Round;
import io.mq.system.kafka.HistoryConsumer.Member;
import io.mq.system.kafka.Operations.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Plays a {@link History} on one broker. */
final class HistoryRun implements AutoCloseable {

    private static final Duration VIEW_INTERVAL = Duration.ofMillis(500);

    private final Target target;
    private final Admin admin;
    private final Map<String, ObservedGroup> groups = new HashMap<>();
    private final Table<String, Integer, HistoryConsumer> consumers = HashBasedTable.create();
    private final Map<String, Deviation> deviations = new TreeMap<>();

    /** @param isKnownFault selects this broker's fatal exceptions after which an application opens a new consumer */
    record Target(String address, Runnable restart, Predicate<Exception> isKnownFault) {}

    /** The last view of a group that did not settle as expected. Its later rounds are not checked. */
    record Deviation(int round, GroupView view) {}

    private HistoryRun(Target target) {
        this.target = target;
        this.admin = Admin.create(Map.of("bootstrap.servers", target.address()));
    }

    /** Returns the deviations by group, and leaves the broker without topics. */
    static Map<String, Deviation> play(History history, Target target) throws InterruptedException, ExecutionException {
        try (HistoryRun run = new HistoryRun(target)) {
            for (int number = 1; number <= history.rounds().size(); number++) {
                Round round = history.rounds().get(number - 1);
                for (Phase phase : Phase.values()) {
                    round.steps().stream()
                            .filter(step -> step.phase() == phase)
                            .forEach(step -> step.action().accept(run));
                    sleepUninterruptibly(Duration.ofMillis(phase.millisAfter));
                }
                run.settle(number, round.expected());
            }
            // Kafka goes on to the next seed, whose clients and restarts these topics would slow down.
            run.admin.deleteTopics(run.admin.listTopics().names().get()).all().get();
            return run.deviations;
        }
    }

    private void settle(int round, Map<String, GroupView> expected) throws InterruptedException {
        Set<String> unsettled = new TreeSet<>(expected.keySet());
        unsettled.removeAll(deviations.keySet());
        long deadline = System.nanoTime() + WithKafka.PATIENCE.toNanos();
        while (!unsettled.isEmpty()) {
            sleepUninterruptibly(VIEW_INTERVAL);
            for (String group : List.copyOf(unsettled)) {
                boolean isLast = groups.get(group).hasFailed() || System.nanoTime() - deadline > 0;
                GroupView view = view(group);
                if (view.equals(expected.get(group))) {
                    unsettled.remove(group);
                } else if (isLast) {
                    unsettled.remove(group);
                    deviations.put(group, new Deviation(round, view));
                }
            }
        }
    }

    private GroupView view(String group) throws InterruptedException {
        try {
            Collection<MemberDescription> members = admin.describeConsumerGroups(List.of(group))
                    .all()
                    .get()
                    .get(group)
                    .members();
            var offsets = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            return groups.get(group).view(consumers.row(group).values(), members, offsets);
        } catch (ExecutionException e) {
            return new GroupView(Set.of(), Map.of(), Set.of("the admin client failed with " + e.getCause()));
        }
    }

    void start(Member member) {
        ObservedGroup group = groups.computeIfAbsent(member.group(), name -> new ObservedGroup());
        HistoryConsumer consumer = new HistoryConsumer(target, group, member);
        HistoryConsumer predecessor = consumers.put(member.group(), member.number(), consumer);
        if (predecessor != null) {
            predecessor.awaitClosed();
        }
        consumer.start();
    }

    HistoryConsumer consumer(Member member) {
        return consumers.get(member.group(), member.number());
    }

    void restartBroker() {
        target.restart().run();
    }

    void produce(Map<TopicPartition, Long> offsets) {
        call(offsets.entrySet().stream()
                .map(each -> append(each.getKey(), each.getValue()))
                .toList());
    }

    private static Function<Operations, Outcome> append(TopicPartition partition, long offset) {
        byte[] value = ObservedGroup.valueAt(partition, offset).getBytes(UTF_8);
        return on -> on.produce(partition, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value)));
    }

    void call(Function<Operations, Outcome> operation) {
        call(List.of(operation));
    }

    private void call(List<Function<Operations, Outcome>> operations) {
        try (WireClient client = new WireClient(target.address())) {
            Operations broker = new Operations(client);
            operations.forEach(each -> assertThat(broker.retrying(each).error()).isEqualTo(Errors.NONE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try (admin) {
            consumers.values().forEach(consumer -> consumer.close(GroupMembershipOperation.DEFAULT));
            consumers.values().forEach(HistoryConsumer::awaitClosed);
        }
    }
}
