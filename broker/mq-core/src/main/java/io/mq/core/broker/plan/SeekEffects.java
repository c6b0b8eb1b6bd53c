package io.mq.core.broker.plan;

import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.command.group.SeekEffect;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicSetting;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Effect.Kind;
import io.mq.core.state.StateView;
import java.util.List;
import java.util.Map;

/** Puts the dry run of a seek into words. */
final class SeekEffects {

    private SeekEffects() {}

    static List<Effect> of(StateView state, String group, Map<Topic, List<Sought>> dryRuns) {
        List<Topic> read = state.topicsOf(group);
        boolean isQueue = state.settings(group).isQueue();
        SeekEffect sum = SeekEffect.NONE;
        int added = 0;
        for (Map.Entry<Topic, List<Sought>> each : dryRuns.entrySet()) {
            Topic topic = each.getKey();
            if (read.stream().noneMatch(known -> known.id() == topic.id())) {
                added++;
                continue;
            }
            for (Sought sought : each.getValue()) {
                sum = sum.plus(isQueue ? sought.effect() : ofLogGroup(state, topic, sought));
            }
        }
        String amount =
                GroupLosses.amount(state, group, dryRuns.keySet().stream().anyMatch(SeekEffects::mayNotDeliverAll));
        String name = "Group '%s' ".formatted(group);
        Effect start = Effect.of(Kind.SETTING, added, "topic", name + "starts to read {} that it has never read.");
        if (!isQueue) {
            return List.of(
                    start,
                    Effect.of(Kind.REPEATED, sum.repeated(), "message", name + "reads " + amount + " again."),
                    Effect.of(Kind.UNREAD, sum.skipped(), "unread message", name + "skips " + amount + "."));
        }
        return List.of(
                start,
                Effect.of(Kind.REPEATED, sum.repeated(), "finished job", name + "runs " + amount + " again."),
                Effect.of(Kind.REPEATED, sum.restarted(), "running or retrying job", "Starts {} anew."),
                Effect.of(Kind.UNSETTLED, sum.skipped(), "unsettled job", name + "skips " + amount + "."),
                Effect.of(Kind.NOTE, sum.kept(), "unsettled job", "Keeps {} from before that position."),
                Effect.of(Kind.NOTE, sum.unchanged(), "parked, redriven or edited job", "Leaves {} unchanged."),
                Effect.of(Kind.NOTE, sum.dead(), "dead letter", "Keeps {}, which only a redrive runs again."));
    }

    private static SeekEffect ofLogGroup(StateView state, Topic topic, Sought sought) {
        long start =
                state.requireLog(topic, topic.partition(sought.partition())).start();
        long distance = sought.offset() - Math.max(start, sought.before().orElse(start));
        return new SeekEffect(Math.max(0, -distance), Math.max(0, distance), 0, 0, 0, 0);
    }

    private static boolean mayNotDeliverAll(Topic topic) {
        return topic.config().isCompacted()
                || topic.config()
                        .get(TopicSetting.TTL)
                        .filter(ttl -> !ttl.isZero())
                        .isPresent();
    }
}
