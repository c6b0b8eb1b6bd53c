package io.mq.core.broker.plan;

import io.mq.core.message.DeliveryState;
import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Effect.Kind;
import io.mq.core.plan.Plan;
import io.mq.core.queue.admin.Triage.Match;
import java.util.List;
import java.util.stream.Stream;

/**
 * Plans a redrive or a discard. The plan holds a hash of the selected messages, and the time of the latest failure among
 * them. The confirmed call leaves out what has failed since, and must then find exactly the same messages.
 */
public record FailureChoice(String action, String topic, String group) {

    private static final String REDRIVE = "redrive";

    public static FailureChoice toRedrive(String topic, String group) {
        return new FailureChoice(REDRIVE, topic, group);
    }

    public static FailureChoice toDiscard(String topic, String group) {
        return new FailureChoice("discard", topic, group);
    }

    public Plan plan(List<Match> matches) {
        boolean isRedrive = action.equals(REDRIVE);
        String sentence = (isRedrive ? "Delivers {} to group '%s' again." : "Discards {} of group '%s' for good.")
                .formatted(group);
        List<Effect> effects = List.of(
                Effect.of(
                        isRedrive ? Kind.REDRIVEN : Kind.DEAD_LETTERS,
                        count(matches, DeliveryState.DEAD),
                        "dead letter",
                        sentence),
                Effect.of(
                        isRedrive ? Kind.REDRIVEN : Kind.PARKED,
                        count(matches, DeliveryState.PARKED),
                        "parked message",
                        sentence));
        long latest = matches.stream().mapToLong(Match::failedAtMillis).reduce(0, Math::max);
        return Plan.of(
                Stream.concat(Stream.of(action, topic, group), matches.stream().map(FailureChoice::identity)),
                effects,
                Long.toString(latest));
    }

    private static String identity(Match match) {
        return match.place().partition() + "/" + match.place().offset() + "/" + match.count() + "/"
                + match.failedAtMillis();
    }

    private static long count(List<Match> matches, DeliveryState state) {
        return matches.stream()
                .filter(match -> match.state() == state)
                .mapToLong(Match::count)
                .sum();
    }

    /** Returns the matches that the plan has shown, or all without a plan. Throws {@code PLAN_CHANGED} if some are gone. */
    public List<Match> confirmed(List<Match> matches, Confirmation confirmation) {
        if (confirmation.plan().isEmpty()) {
            return matches;
        }
        long latest = confirmation
                .bound()
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(0L);
        List<Match> shown = matches.stream()
                .filter(match -> match.failedAtMillis() <= latest)
                .toList();
        if (!confirmation.covers(plan(shown))) {
            throw confirmation.refusal(plan(matches));
        }
        return shown;
    }
}
