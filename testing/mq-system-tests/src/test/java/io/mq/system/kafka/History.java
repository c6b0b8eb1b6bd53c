package io.mq.system.kafka;

import static io.mq.system.kafka.HistoryConsumer.Kind.CLASSIC_NAMES;
import static io.mq.system.kafka.HistoryConsumer.Kind.CLASSIC_PATTERN;
import static io.mq.system.kafka.HistoryConsumer.Kind.CONSUMER_NAMES;
import static io.mq.system.kafka.HistoryConsumer.Kind.CONSUMER_SERVER_PATTERN;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import io.mq.system.kafka.HistoryConsumer.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What happens to several groups, each with its own topics. They go through the rounds together, so that they share the
 * waits for timeouts and restarts. A seed has names of its own.
 */
record History(long seed, List<Round> rounds) {

    private static final int ROUNDS = 7;
    private static final int ROUND_WITH_RESTART = 5;

    /** The kinds of members that each random group draws from. */
    private static final List<List<Kind>> KINDS = List.of(
            Stream.of(Kind.values()).filter(Kind::isClassic).toList(),
            Stream.of(Kind.values()).filter(kind -> !kind.isClassic()).toList(),
            List.of(Kind.values()),
            List.of(Kind.values()),
            List.of(CLASSIC_PATTERN, CONSUMER_NAMES),
            List.of(CLASSIC_NAMES, CONSUMER_SERVER_PATTERN));

    /** The order of a round's steps. No step waits for the rebalances that earlier ones have caused. */
    enum Phase {
        STOP(1200),
        RESTART(0),
        TOPICS(500),
        START(1500),
        RESUME(0);

        /** Usually lets the phase take effect before the next one. The expected views do not depend on that. */
        final int millisAfter;

        Phase(int millisAfter) {
            this.millisAfter = millisAfter;
        }
    }

    /** @param group is empty for a step that concerns all groups */
    record Step(Phase phase, String group, String description, Consumer<HistoryRun> action) {}

    /** @param expected the view of each group when it has settled after the steps */
    record Round(List<Step> steps, Map<String, GroupView> expected) {}

    static History of(long seed) {
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        GroupScript sleeper = new GroupScript("h%d-sleeper".formatted(seed), steps::add);
        GroupScript pattern = new GroupScript("h%d-pattern".formatted(seed), steps::add);
        GroupScript mixed = new GroupScript("h%d-mixed".formatted(seed), steps::add);
        List<GroupScript> groups = new ArrayList<>();
        for (int i = 0; i < KINDS.size(); i++) {
            groups.add(new GroupScript("h%d-random%d".formatted(seed, i), steps::add));
        }
        groups.addAll(List.of(sleeper, pattern, mixed));

        List<Round> rounds = new ArrayList<>();
        for (int round = 1; round <= ROUNDS; round++) {
            if (round == ROUND_WITH_RESTART || (round > 1 && random.nextInt(12) == 0)) {
                steps.add(new Step(Phase.RESTART, "", "restart the broker", HistoryRun::restartBroker));
            }
            addFixedSteps(round, sleeper, pattern, mixed);
            for (int i = 0; i < KINDS.size(); i++) {
                // Any new topic makes all groups resolve their patterns again, which can hide a wrong result.
                boolean mayCreateTopic = round % 2 == 1;
                groups.get(i).drawSteps(random, KINDS.get(i), mayCreateTopic);
            }
            groups.forEach(GroupScript::produce);
            steps.sort(Comparator.comparing(Step::phase));
            rounds.add(new Round(
                    List.copyOf(steps), groups.stream().collect(toMap(GroupScript::name, GroupScript::expected))));
            steps.clear();
        }
        return new History(seed, rounds);
    }

    /** Adds the cases in which Kafka's coordinator relies most on its host, so that every seed has them. */
    private static void addFixedSteps(int round, GroupScript sleeper, GroupScript pattern, GroupScript mixed) {
        switch (round) {
            case 1 -> {
                sleeper.join(CONSUMER_NAMES, "0", false);
                pattern.join(CONSUMER_SERVER_PATTERN, "12", false);
                mixed.join(CONSUMER_SERVER_PATTERN, "12", false);
            }
            case 2 -> sleeper.suspend(0);
            // The classic member's join is the first request after the new topic, so it resolves the pattern.
            case 3 -> {
                mixed.pause(0);
                mixed.createTopic(1);
                mixed.join(CLASSIC_NAMES, "0", false);
            }
            // The stored result of the pattern must count as outdated.
            case ROUND_WITH_RESTART -> pattern.createTopic(1);
            // By now, mq's coordinator has forgotten the empty group.
            case ROUNDS -> sleeper.resume(0);
            default -> {}
        }
    }

    /** Lists the steps that concern a group in the first rounds. */
    String describe(String group, int roundCount) {
        return IntStream.range(0, roundCount)
                .mapToObj(round -> rounds.get(round).steps().stream()
                        .filter(step -> step.group().isEmpty() || step.group().equals(group))
                        .map(Step::description)
                        .collect(joining("; ", "  round %d: ".formatted(round + 1), "\n")))
                .collect(joining());
    }
}
