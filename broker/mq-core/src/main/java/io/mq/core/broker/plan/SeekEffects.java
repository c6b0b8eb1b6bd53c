package io.mq.core.broker.plan;

import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.broker.plan.PlanScan.Surplus;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.command.group.SeekEffect;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Effect.Kind;
import io.mq.core.state.StateView;
import java.util.List;

/** Puts the dry run of a seek into words. */
final class SeekEffects {

    private SeekEffects() {}

    static List<Effect> of(StateView state, PlanScan scan, String group, List<TopicSeekResult> dryRuns) {
        List<Topic> read = state.topicsOf(group);
        boolean isQueue = state.settings(group).isQueue();
        SeekEffect sum = SeekEffect.NONE;
        Surplus ofRepeated = Surplus.NONE;
        Surplus ofEarlier = Surplus.NONE;
        int added = 0;
        long reach = 0;
        for (TopicSeekResult each : dryRuns) {
            Topic topic = each.topic().topic();
            if (read.stream().noneMatch(known -> known.id() == topic.id())) {
                added++;
                continue;
            }
            for (Sought sought : each.partitions()) {
                PartitionId id = topic.partition(sought.partition());
                SeekEffect effect = isQueue ? sought.effect() : ofLogGroup(state, topic, sought);
                sum = sum.plus(effect);
                reach += sought.offset();
                ofRepeated = ofRepeated.plus(scan.ofFinished(group, topic, id, sought.offset(), effect.repeated()));
                ofEarlier = ofEarlier.plus(scan.ofUnread(group, topic, id, sought.offset()));
            }
        }
        String name = "Group '%s' ".formatted(group);
        Effect start = Effect.of(Kind.SETTING, added, "topic", name + "starts to read {} that it has never read.");
        if (!isQueue) {
            return List.of(
                    start,
                    Effect.reach(reach),
                    ofRepeated.effect(Kind.REPEATED, sum.repeated(), "message", name + "reads {} again."),
                    ofEarlier.effect(Kind.UNREAD, sum.skipped(), "unread message", name + "skips {}."));
        }
        return List.of(
                start,
                Effect.reach(reach),
                ofRepeated.effect(
                        Kind.REPEATED,
                        sum.repeated(),
                        "finished job",
                        name + "runs {} again, including any that were skipped or cancelled."),
                Effect.of(Kind.REPEATED, sum.restarted(), "running or retrying job", "Starts {} anew."),
                ofEarlier.effect(Kind.UNSETTLED, sum.skipped(), "unsettled job", name + "skips {}."),
                ofEarlier.effect(Kind.NOTE, sum.kept(), "unsettled job", "Keeps {} from before that position."),
                Effect.of(Kind.NOTE, sum.unchanged(), "parked, redriven or edited job", "Leaves {} unchanged."),
                Effect.of(Kind.NOTE, sum.dead(), "dead letter", "Keeps {}, which only a redrive runs again."));
    }

    private static SeekEffect ofLogGroup(StateView state, Topic topic, Sought sought) {
        long start =
                state.requireLog(topic, topic.partition(sought.partition())).start();
        long distance = sought.offset() - Math.max(start, sought.before().orElse(start));
        return new SeekEffect(Math.max(0, -distance), Math.max(0, distance), 0, 0, 0, 0);
    }
}
