package io.mq.core.broker.plan;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Loss;
import io.mq.core.backlog.Status;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Effect.Kind;
import io.mq.core.queue.maintenance.Purged;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Predicts the effects of destructive actions from this node's state, which the caller must have brought up to date.
 *
 * <p>Thread-safe. The methods that return a future run on the delivery threads.
 */
public final class Planner {

    private final Shards shards;
    private final StateView state;
    private final DeliveryContext context;

    public Planner(Shards shards, DeliveryContext context) {
        this.shards = shards;
        this.state = shards.state();
        this.context = context;
    }

    public CompletableFuture<List<Effect>> ofDeletion(TopicDescription description, Predicate<String> isGroupVisible) {
        Topic topic = description.topic();
        boolean isCompacted = topic.config().isCompacted();
        return compute(() -> {
            GroupLosses losses = new GroupLosses(state);
            readersOf(state, topic).forEach(group -> losses.add(group, lossOfAll(group, topic)));
            for (int i = 0; i < topic.partitions(); i++) {
                addDeadLetters(state, topic, topic.partition(i), Long.MAX_VALUE, losses);
            }
            int schedules = shards.catalog().state().schedules().of(topic).size();
            List<Effect> effects = new ArrayList<>(List.of(
                    new Effect(Kind.TOPIC, 1, "Deletes topic '%s'.".formatted(topic.name())),
                    deletes(description.messages(), isCompacted),
                    Effect.of(Kind.SCHEDULED, description.scheduled(), "scheduled message", "Deletes {}."),
                    Effect.of(Kind.SCHEDULES, schedules, "repeating schedule", "Deletes {}.")));
            effects.addAll(losses.effects(isGroupVisible, isCompacted));
            return effects;
        });
    }

    private static Effect deletes(long messages, boolean isUpperBound) {
        return Effect.of(Kind.MESSAGES, messages, "message", isUpperBound ? "Deletes up to {}." : "Deletes {}.");
    }

    public CompletableFuture<List<Effect>> ofGroupDeletion(String group) {
        return ofDeletion(
                List.of(group),
                new Effect(Kind.GROUP, 1, "Deletes group '%s' with its settings and its progress.".formatted(group)));
    }

    public CompletableFuture<List<Effect>> ofPruning(List<String> groups) {
        return ofDeletion(groups, Effect.of(Kind.GROUP, groups.size(), "idle group", "Deletes {} with all progress."));
    }

    private CompletableFuture<List<Effect>> ofDeletion(List<String> groups, Effect deletion) {
        return compute(() -> {
            GroupLosses losses = new GroupLosses(state);
            boolean isCompacted = false;
            for (String group : groups) {
                for (Topic topic : state.topicsOf(group)) {
                    losses.add(group, lossOfAll(group, topic));
                    isCompacted |= topic.config().isCompacted();
                }
            }
            List<Effect> effects = new ArrayList<>(List.of(deletion));
            effects.addAll(losses.effects(any -> true, isCompacted));
            return effects;
        });
    }

    public CompletableFuture<List<Effect>> ofChange(
            TopicDescription description, TopicConfig change, Predicate<String> isGroupVisible) {
        Topic topic = description.topic();
        return compute(() -> new SettingEffects(
                        state,
                        topic,
                        change,
                        description.defaults(),
                        context.clock().instant()))
                .thenCompose(effects -> context.downloads()
                        .retry(() -> compute(() -> read(effects, isGroupVisible)), effects::partitionsDone));
    }

    private List<Effect> read(SettingEffects effects, Predicate<String> isGroupVisible) {
        try {
            return effects.compute(isGroupVisible);
        } catch (IOException e) {
            throw context.unreadable(e);
        }
    }

    public List<Effect> ofSeek(String group, Map<Topic, List<Sought>> dryRuns) {
        return SeekEffects.of(state, group, dryRuns);
    }

    /** @param isOfTopic whether the purge deletes from a topic, and not only from a group */
    public List<Effect> ofPurge(Purged purged, boolean isOfTopic) {
        boolean isCompacted = purged.partitions().stream()
                .anyMatch(each -> each.topic().config().isCompacted());
        GroupLosses losses = new GroupLosses(state);
        purged.groups().forEach(group -> losses.add(group.name(), group.loss()));
        List<Effect> effects = new ArrayList<>();
        effects.add(deletes(isOfTopic ? purged.messages() : 0, isCompacted));
        effects.addAll(losses.effects(any -> true, isCompacted));
        effects.add(GroupLosses.hidden(purged.hiddenGroups()));
        effects.add(Effect.of(Kind.NOTE, purged.scheduled(), "scheduled message", "Keeps {}."));
        return effects;
    }

    private <T> CompletableFuture<T> compute(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, context::execute);
    }

    /** Returns all that a group has in a topic. */
    private Loss lossOfAll(String group, Topic topic) {
        Loss loss = Loss.NONE;
        for (int i = 0; i < topic.partitions(); i++) {
            PartitionId id = topic.partition(i);
            long dead = state.storedBacklog(group, topic, i)
                    .map(backlog -> backlog.countMessages(Status.DEAD_LETTER_PENDING)
                            + backlog.countMessages(Status.DEAD_LETTERED))
                    .orElse(0L);
            long end = state.requireLog(topic, id).end();
            loss = loss.plus(lossBefore(state, group, topic, id, end)).plus(new Loss(0, 0, 0, 0, dead));
        }
        return loss;
    }

    /** Returns the messages before an offset that a group has yet to commit or settle. */
    static Loss lossBefore(StateView state, String group, Topic topic, PartitionId id, long before) {
        SegmentLog log = state.requireLog(topic, id);
        long committed = state.offset(group, id).map(GroupOffset::offset).orElse(0L);
        return state.storedBacklog(group, topic, id.partition())
                .map(backlog -> backlog.purge().lossBySkip(before))
                .orElseGet(() -> Loss.ofUnread(Math.max(committed, log.start()), before));
    }

    /** Adds the dead letters that a partition of a dead-letter topic holds before an offset. */
    static void addDeadLetters(StateView state, Topic topic, PartitionId id, long before, GroupLosses losses) {
        for (Backlog backlog : state.backlogsUsing(topic, id)) {
            if (!backlog.id().partition().equals(id)) {
                losses.add(backlog.id().group(), backlog.purge().lossByTrim(id, before));
            }
        }
    }

    static List<String> readersOf(StateView state, Topic topic) {
        return state.groups().stream()
                .filter(group -> state.offsets(group)
                        .anyMatch(offset -> offset.partition().topicId() == topic.id()))
                .toList();
    }
}
