package io.mq.core.broker.plan;

import io.mq.core.backlog.Loss;
import io.mq.core.broker.plan.PlanScan.Surplus;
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
    private final Map<String, Surplus> surpluses = new TreeMap<>();

    GroupLosses(StateView state) {
        this.state = state;
    }

    void add(String group, Loss loss) {
        add(group, loss, Surplus.NONE);
    }

    /** @param surplus the part of the unread offsets that the group would not have received anyway */
    void add(String group, Loss loss, Surplus surplus) {
        if (loss.total() > 0) {
            losses.merge(group, loss, Loss::plus);
            surpluses.merge(group, surplus, Surplus::plus);
        }
    }

    /** Returns the effects, with the largest loss first. Nothing but their number is revealed of hidden groups. */
    List<Effect> effects(Predicate<String> isVisible) {
        List<String> losers =
                losses.keySet().stream().filter(group -> total(group) > 0).toList();
        List<String> visible = losers.stream()
                .filter(isVisible)
                .sorted(Comparator.comparingLong(group -> -total(group)))
                .toList();
        List<Effect> effects = new ArrayList<>();
        visible.stream().limit(NAMED_MAX).forEach(group -> effects.addAll(of(group)));
        Map<Kind, Long> rest = visible.stream()
                .skip(NAMED_MAX)
                .flatMap(group -> of(group).stream())
                .collect(Collectors.groupingBy(Effect::kind, TreeMap::new, Collectors.summingLong(Effect::count)));
        rest.forEach((kind, count) -> effects.add(Effect.of(kind, count, noun(kind), "Other groups lose up to {}.")));
        effects.add(hidden(losers.size() - visible.size()));
        return effects;
    }

    private long total(String group) {
        return surpluses.get(group).subtractFrom(losses.get(group).total());
    }

    static Effect hidden(int groups) {
        return Effect.of(Kind.HIDDEN_GROUPS, groups, "group", "Messages are also lost to {} that you may not see.");
    }

    private List<Effect> of(String group) {
        Loss loss = losses.get(group);
        Kind kind = state.settings(group).isQueue() ? Kind.UNSETTLED : Kind.UNREAD;
        String states = Stream.of(
                        Map.entry("running", loss.leased()),
                        Map.entry("waiting for a retry", loss.delayed()),
                        Map.entry("parked", loss.parked()))
                .filter(each -> each.getValue() > 0)
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.joining(", "));
        String sentence = "Group '%s' loses {}%s.".formatted(group, states.isEmpty() ? "" : " (" + states + ")");
        return List.of(
                surpluses.get(group).effect(kind, loss.unread(), noun(kind), sentence),
                Effect.of(
                        Kind.DEAD_LETTERS,
                        loss.dead(),
                        noun(Kind.DEAD_LETTERS),
                        "Group '%s' can no longer redrive {}.".formatted(group)));
    }

    private static String noun(Kind kind) {
        return switch (kind) {
            case UNSETTLED -> "unsettled job";
            case DEAD_LETTERS -> "dead letter";
            default -> "unread message";
        };
    }
}
