package io.mq.system.kafka;

import io.mq.system.kafka.GroupView.Progress;
import io.mq.system.kafka.History.Phase;
import io.mq.system.kafka.History.Step;
import io.mq.system.kafka.HistoryConsumer.Kind;
import io.mq.system.kafka.HistoryConsumer.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.common.TopicPartition;

/** Writes one group's steps of a {@link History}, and tracks the state that they must lead to. */
final class GroupScript {

    private static final int MEMBERS_MAX = 3;

    /** The first topics are never deleted, so that each subscription has one. */
    private static final int LASTING_TOPICS = 2;

    private static final List<String> SUBSCRIPTIONS = List.of("012345", "024", "135", "0345", "12");

    private final String name;
    private final Consumer<Step> steps;
    private final Map<Integer, Member> running = new TreeMap<>();
    private final Map<Integer, Member> suspended = new TreeMap<>();
    private final Map<TopicPartition, Long> endOffsets = new LinkedHashMap<>();
    private int nextMember;

    /** No name is used again, because Kafka deletes a topic's committed offsets asynchronously. */
    private int nextTopic;

    GroupScript(String name, Consumer<Step> steps) {
        this.name = name;
        this.steps = steps;
        for (int i = 0; i < LASTING_TOPICS; i++) {
            createTopic(2);
        }
    }

    String name() {
        return name;
    }

    /** Draws a round's steps, of which each member gets at most one. */
    void drawSteps(Random random, List<Kind> kinds, boolean mayCreateTopic) {
        boolean changesTopics = random.nextInt(3) > 0;
        if (changesTopics) {
            drawTopicStep(random, mayCreateTopic);
        }
        List<Integer> sleepers = List.copyOf(suspended.keySet());
        for (Member member : List.copyOf(running.values())) {
            // Kafka does not rebalance when a static classic member returns, so it would miss a change of topics.
            if (member.isStatic() && !changesTopics && random.nextInt(4) > 0) {
                close(member, GroupMembershipOperation.DEFAULT, "close");
                start(member);
            } else {
                drawMemberStep(random, member);
            }
        }
        sleepers.stream().filter(each -> random.nextBoolean()).forEach(this::resume);
        while (nextMember == 0 || (running.size() + suspended.size() < MEMBERS_MAX && random.nextInt(5) < 2)) {
            join(pick(random, kinds), pick(random, SUBSCRIPTIONS), random.nextInt(5) < 2);
        }
    }

    private void drawMemberStep(Random random, Member member) {
        switch (random.nextInt(10)) {
            case 0 -> close(member, GroupMembershipOperation.DEFAULT, "close");
            case 1 -> close(member, GroupMembershipOperation.REMAIN_IN_GROUP, "drop");
            case 2, 3 -> suspend(member.number());
            case 4, 5, 6 -> pause(member.number());
            case 7 -> {
                Member changed = member.withTopics(pick(random, SUBSCRIPTIONS));
                running.put(member.number(), changed);
                add(
                        Phase.START,
                        "resubscribe " + changed,
                        run -> run.consumer(member).resubscribe(changed));
            }
            default -> {}
        }
    }

    private void drawTopicStep(Random random, boolean mayCreateTopic) {
        List<String> topics = endOffsets.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .toList();
        List<String> deletable =
                topics.stream().skip(LASTING_TOPICS).filter(this::isDeletable).toList();
        if (mayCreateTopic && random.nextInt(4) > 0) {
            createTopic(random.nextInt(1, 3));
        } else if (!deletable.isEmpty() && random.nextInt(3) > 0) {
            String topic = pick(random, deletable);
            endOffsets.keySet().removeIf(partition -> partition.topic().equals(topic));
            add(Phase.TOPICS, "delete " + topic, run -> run.call(on -> on.deleteTopic(topic)));
        } else {
            String topic = pick(random, topics);
            int count = addPartitions(topic, 1);
            add(
                    Phase.TOPICS,
                    "grow %s to %d".formatted(topic, count),
                    run -> run.call(on -> on.createPartitions(topic, count)));
        }
    }

    /** On Kafka, a consumer with a server-side pattern can hang once it has asked for a deleted topic by its id. */
    private boolean isDeletable(String topic) {
        return Stream.concat(running.values().stream(), suspended.values().stream())
                .noneMatch(each -> each.kind() == Kind.CONSUMER_SERVER_PATTERN
                        && each.topicNames().contains(topic));
    }

    void createTopic(int partitions) {
        String topic = name + "-" + nextTopic++;
        int count = addPartitions(topic, partitions);
        add(Phase.TOPICS, "create " + topic, run -> run.call(on -> on.createTopic(topic, count, Map.of())));
    }

    /** Returns the topic's new number of partitions. */
    private int addPartitions(String topic, int more) {
        int before = (int) endOffsets.keySet().stream()
                .filter(each -> each.topic().equals(topic))
                .count();
        for (int i = before; i < before + more; i++) {
            endOffsets.put(new TopicPartition(topic, i), 0L);
        }
        return before + more;
    }

    /** Appends a record to each partition while the members change, and another one afterwards. */
    void produce() {
        for (Phase phase : List.of(Phase.START, Phase.RESUME)) {
            Map<TopicPartition, Long> offsets = new LinkedHashMap<>(endOffsets);
            add(phase, "produce", run -> run.produce(offsets));
            endOffsets.replaceAll((partition, end) -> end + 1);
        }
    }

    void join(Kind kind, String topics, boolean isStatic) {
        start(new Member(name, nextMember++, kind, topics, isStatic));
    }

    private void start(Member member) {
        running.put(member.number(), member);
        add(Phase.START, "start " + member, run -> run.start(member));
    }

    private void close(Member member, GroupMembershipOperation how, String verb) {
        running.remove(member.number());
        add(Phase.STOP, verb + " " + member.name(), run -> run.consumer(member).close(how));
    }

    /** Suspends a member for part of a round, which its session usually survives. */
    void pause(int number) {
        suspend(number);
        resume(number);
    }

    /** Suspends a member. Unless it resumes in the same round, that round lasts until its session has expired. */
    void suspend(int number) {
        Member member = running.remove(number);
        suspended.put(number, member);
        add(Phase.STOP, "suspend " + member.name(), run -> run.consumer(member).suspend());
    }

    void resume(int number) {
        Member member = suspended.remove(number);
        running.put(number, member);
        add(Phase.RESUME, "resume " + member.name(), run -> run.consumer(member).resume());
    }

    GroupView expected() {
        Set<String> members = new TreeSet<>();
        Map<String, Progress> partitions = new TreeMap<>();
        for (Member member : running.values()) {
            members.add(
                    member.name() + member.instanceId().map(id -> " as " + id).orElse(""));
            endOffsets.forEach((partition, end) -> {
                if (member.topicNames().contains(partition.topic())) {
                    partitions.put(partition.toString(), new Progress(1, end, end));
                }
            });
        }
        return new GroupView(members, partitions, Set.of());
    }

    private void add(Phase phase, String description, Consumer<HistoryRun> action) {
        steps.accept(new Step(phase, name, description, action));
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
