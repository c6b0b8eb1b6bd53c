package io.mq.core.broker.plan;

import io.mq.core.backlog.Loss;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Effect.Kind;
import io.mq.core.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds up what groups lose, and puts it into words. Not thread-safe. */
final class GroupLosses {

    /** Further groups are summed up, so that a plan fits into a dialog. */
    private static final int NAMED_MAX = 10;

    private final StateView state;
    private final Map<String, Loss> losses = new TreeMap<>();

    GroupLosses(StateView state) {
        this.state = state;
    }

    void add(String group, Loss loss) {
        if (loss.total() > 0) {
            losses.merge(group, loss, Loss::plus);
        }
    }

    /**
     * Returns the effects, with the largest loss first. Nothing but their number is revealed of hidden groups.
     *
     * @param isUpperBound whether some of the counted offsets may hold no message
     */
    List<Effect> effects(Predicate<String> isVisible, boolean isUpperBound) {
        List<String> visible = losses.keySet().stream()
                .filter(isVisible)
                .sorted(Comparator.comparingLong(group -> -losses.get(group).total()))
                .toList();
        List<Effect> effects = new ArrayList<>();
        visible.stream().limit(NAMED_MAX).forEach(group -> effects.addAll(of(group, isUpperBound)));
        Map<Kind, Long> rest = visible.stream()
                .skip(NAMED_MAX)
                .flatMap(group -> of(group, isUpperBound).stream())
                .collect(Collectors.groupingBy(Effect::kind, TreeMap::new, Collectors.summingLong(Effect::count)));
        rest.forEach((kind, count) -> effects.add(Effect.of(kind, count, noun(kind), "Other groups lose up to {}.")));
        effects.add(hidden(losses.size() - visible.size()));
        return effects;
    }

    static Effect hidden(int groups) {
        return Effect.of(Kind.HIDDEN_GROUPS, groups, "group", "Messages are also lost to {} that you may not see.");
    }

    private List<Effect> of(String group, boolean isUpperBound) {
        Loss loss = losses.get(group);
        Kind kind = state.settings(group).isQueue() ? Kind.UNSETTLED : Kind.UNREAD;
        String states = Stream.of(
                        Map.entry("running", loss.leased()),
                        Map.entry("waiting for a retry", loss.delayed()),
                        Map.entry("parked", loss.parked()))
                .filter(each -> each.getValue() > 0)
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.joining(", "));
        return List.of(
                Effect.of(
                        kind,
                        loss.unread(),
                        noun(kind),
                        "Group '%s' loses %s%s."
                                .formatted(
                                        group,
                                        amount(state, group, isUpperBound),
                                        states.isEmpty() ? "" : " (" + states + ")")),
                Effect.of(
                        Kind.DEAD_LETTERS,
                        loss.dead(),
                        noun(Kind.DEAD_LETTERS),
                        "Group '%s' can no longer redrive {}.".formatted(group)));
    }

    /** Returns the words around a count of offsets, which is the number of a group's messages only without a filter. */
    static String amount(StateView state, String group, boolean isUpperBound) {
        if (!state.filter(group).isAll()) {
            return "whatever its filter matches among {}";
        }
        return isUpperBound ? "up to {}" : "{}";
    }

    private static String noun(Kind kind) {
        return switch (kind) {
            case UNSETTLED -> "unsettled job";
            case DEAD_LETTERS -> "dead letter";
            default -> "unread message";
        };
    }
}
