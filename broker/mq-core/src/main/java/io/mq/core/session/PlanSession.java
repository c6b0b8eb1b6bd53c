package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.Broker;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.broker.plan.FailureChoice;
import io.mq.core.broker.plan.Planner;
import io.mq.core.broker.topic.Shredded;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.delivery.StartPosition;
import io.mq.core.filter.Filter;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Effect;
import io.mq.core.plan.Plan;
import io.mq.core.plan.Planned;
import io.mq.core.queue.admin.DiscardRequest;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveSelection;
import io.mq.core.queue.admin.Triage;
import io.mq.core.queue.admin.Triage.Match;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.queue.maintenance.Purged;
import io.mq.core.state.log.LogGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of a {@link Session} that runs destructive actions under a {@link Confirmation}. A dry run needs the
 * permissions of its action, and fails where the action would be refused. A confirmed call computes the plan again, and
 * fails with {@code PLAN_CHANGED} if that exceeds the confirmed one.
 */
public final class PlanSession {

    private final Session session;
    private final Broker broker;
    private final Authorizer authorizer;
    private final Planner planner;

    PlanSession(Session session, Broker broker) {
        this.session = session;
        this.broker = broker;
        this.authorizer = session.authorizer();
        this.planner = broker.planner()
                .forCaller(
                        group -> authorizer.sees(Kind.GROUP, group),
                        topic -> authorizer.allows(Operation.CONSUME, Kind.TOPIC, topic));
    }

    /** @param action gets the result of the dry run, unless the call has no plan */
    private static <T> CompletableFuture<Planned<T>> run(
            Confirmation confirmation,
            Supplier<CompletableFuture<Planned<T>>> dryRun,
            Function<Optional<T>, CompletableFuture<T>> action) {
        if (confirmation.isDryRun()) {
            return dryRun.get()
                    .thenApply(current ->
                            new Planned<>(current.result(), current.plan().map(confirmation::successor)));
        }
        if (confirmation.plan().isEmpty()) {
            return action.apply(Optional.empty()).thenApply(Planned::done);
        }
        return dryRun.get()
                .thenCompose(current -> {
                    confirmation.require(current.plan().orElseThrow());
                    return action.apply(Optional.of(current.result()));
                })
                .thenApply(Planned::done);
    }

    public CompletableFuture<Planned<Topic>> deleteTopic(String name, Confirmation confirmation) {
        authorizer.require(Operation.DELETE, Kind.TOPIC, name);
        return run(
                confirmation,
                () -> broker.caughtUp()
                        .thenCompose(done ->
                                planDeletion("delete", List.of(broker.topics().describe(name)), List.of())),
                planned -> session.topics().delete(name));
    }

    public CompletableFuture<Planned<Shredded>> shredTopic(String name, Confirmation confirmation) {
        session.topics().requireMayShred(name);
        Effect rotation = new Effect(
                Effect.Kind.SETTING,
                1,
                "Switches to the spare master key. Once you destroy the older keys, no backup of the topic can be read.");
        return run(
                confirmation,
                () -> broker.shredder()
                        .preview(name)
                        .thenCompose(preview -> planDeletion("shred", describeShredded(name), List.of(rotation))
                                .thenApply(deletion -> new Planned<>(preview, deletion.plan()))),
                planned -> session.topics().shred(name));
    }

    private List<TopicDescription> describeShredded(String name) {
        return broker.shredder().requireTopicsOf(name).stream()
                .map(broker.topics()::describe)
                .toList();
    }

    private CompletableFuture<Planned<Topic>> planDeletion(
            String action, List<TopicDescription> topics, List<Effect> further) {
        Topic first = topics.get(0).topic();
        return planner.ofDeletion(topics).thenApply(effects -> {
            List<Effect> all = new ArrayList<>(effects);
            all.addAll(further);
            return Planned.of(first, Plan.of(Stream.of(action, first.id(), first.name()), all, ""));
        });
    }

    /** The result of a dry run is the unchanged topic. */
    public CompletableFuture<Planned<Topic>> alterTopic(
            String name, int partitions, TopicConfig change, Confirmation confirmation) {
        session.topics().requireMayAlter(name, change);
        return run(
                confirmation,
                () -> broker.caughtUp().thenCompose(done -> {
                    Topic topic = broker.topics().validateChange(name, partitions, change);
                    Stream<?> subject = Stream.of("alter", topic.id(), partitions, change);
                    // This check can take seconds, and the change itself repeats it.
                    CompletableFuture<Void> isSafe = confirmation.isDryRun()
                            ? session.topics().requireKeysSafe(name, partitions, change)
                            : CompletableFuture.completedFuture(null);
                    return isSafe.thenCompose(
                                    safe -> planner.ofChange(broker.topics().describe(topic), change))
                            .thenApply(effects -> Planned.of(topic, Plan.of(subject, effects, "")));
                }),
                planned -> session.topics().alter(name, partitions, change));
    }

    /**
     * Changes a group's settings. Only a new filter has effects, and only an existing group has a plan.
     *
     * @param createsGroup whether a missing group is created even if the change states neither its kind nor a topic
     */
    public CompletableFuture<Planned<GroupSettings>> alterGroup(
            String group,
            GroupSettings.Change change,
            List<String> topics,
            boolean createsGroup,
            Confirmation confirmation) {
        QueueSession queues = session.queues();
        return run(
                confirmation,
                () -> queues.validateChange(group, change, topics).thenCompose(after -> {
                    Stream<?> subject = Stream.of("alter group", group, change.filter());
                    return planner.ofFilter(group, Filter.parse(after.filter()))
                            .thenApply(effects -> Planned.of(after, Plan.of(subject, effects, "")));
                }),
                planned -> createsGroup
                        ? queues.alterGroup(group, change, topics)
                        : queues.changeGroup(group, change, topics));
    }

    public CompletableFuture<Planned<Boolean>> deleteGroup(String group, Confirmation confirmation) {
        Supplier<CompletableFuture<List<Effect>>> effects =
                () -> broker.caughtUp().thenCompose(done -> {
                    broker.groups().requireDeletable(group);
                    return planner.ofGroupDeletion(group);
                });
        return run(
                confirmation,
                () -> session.groups()
                        .whenDeletable(group, effects)
                        .thenApply(found -> Planned.of(true, Plan.of(Stream.of("delete group", group), found, ""))),
                planned -> session.groups().delete(group));
    }

    /**
     * Seeks a group in one topic.
     *
     * @param createsGroup whether a missing group is created instead of refused
     */
    public CompletableFuture<Planned<List<TopicSeekResult>>> seek(
            SeekRequest request, boolean createsGroup, Optional<String> plan) {
        String group = request.group();
        authorizer.require(Operation.SEEK, Kind.GROUP, group);
        authorizer.requireVisible(Kind.TOPIC, request.topic());
        Confirmation confirmation = new Confirmation(request.isDryRun(), plan);
        return createsGroup
                ? seek(group, List.of(request), confirmation)
                : broker.groups()
                        .requireExisting(group, "set 'create' to start a new group at this position")
                        .thenCompose(exists -> seek(group, List.of(request), confirmation));
    }

    /**
     * Seeks the group in all of its topics, except those hidden from the caller. The topics are processed one at a time
     * in name order, after a dry run of all. If a seek still fails, the earlier seeks are not rolled back.
     */
    public CompletableFuture<Planned<List<TopicSeekResult>>> seekAllTopics(
            String group, StartPosition to, boolean skipsUnsettled, Confirmation confirmation) {
        authorizer.require(Operation.SEEK, Kind.GROUP, group);
        return broker.caughtUp()
                .thenCompose(done -> seek(
                        group,
                        session.groups().visiblePartOf(group).topics().stream()
                                .map(topic ->
                                        new SeekRequest(group, topic, OptionalInt.empty(), to, false, skipsUnsettled))
                                .toList(),
                        confirmation));
    }

    private CompletableFuture<Planned<List<TopicSeekResult>>> seek(
            String group, List<SeekRequest> requests, Confirmation confirmation) {
        List<SeekRequest> dryRuns = requests.stream().map(SeekRequest::asDryRun).toList();
        return run(
                confirmation,
                () -> seekInTurn(dryRuns).thenCompose(results -> {
                    Stream<?> subject = Stream.concat(
                            dryRuns.stream(),
                            results.stream().map(each -> each.topic().topic().id()));
                    return planner.ofSeek(group, results)
                            .thenApply(effects -> Planned.of(results, Plan.of(subject, effects, "")));
                }),
                planned -> planned.map(results -> seekInTurn(IntStream.range(0, requests.size())
                                .mapToObj(i ->
                                        requests.get(i).asPlanned(results.get(i).partitions()))
                                .toList()))
                        .orElseGet(() -> seekInTurn(requests.size() == 1 ? List.of() : dryRuns)
                                .thenCompose(possible -> seekInTurn(requests))));
    }

    private CompletableFuture<List<TopicSeekResult>> seekInTurn(List<SeekRequest> requests) {
        List<TopicSeekResult> results = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (SeekRequest request : requests) {
            done = done.thenCompose(before -> session.groups().seekTopic(request))
                    .thenAccept(results::add);
        }
        return done.thenApply(all -> results);
    }

    /** The plan counts all messages of an unreadable range that starts at one of the places. */
    public CompletableFuture<Planned<Integer>> skip(
            String topic, String group, List<MessagePlace> messages, Confirmation confirmation) {
        return run(
                confirmation,
                () -> session.queues()
                        .skip(topic, group, messages, Optional.empty(), true)
                        .thenApply(count -> {
                            Effect effect = Effect.of(
                                    Effect.Kind.UNSETTLED,
                                    count,
                                    "message",
                                    "Group '%s' skips {} for good.".formatted(group));
                            return Planned.of(
                                    count, Plan.of(Stream.of("skip", topic, group, messages), List.of(effect), ""));
                        }),
                planned -> session.queues().skip(topic, group, messages, planned, false));
    }

    public CompletableFuture<Planned<Integer>> discard(
            String topic, String group, DiscardRequest request, Optional<String> plan) {
        Triage triage = session.queues().triage(topic, group, request.filter());
        return triage(
                FailureChoice.toDiscard(topic, group),
                new Confirmation(request.isDryRun(), plan),
                () -> triage.select(request),
                matches -> triage.discard(request, matches),
                Details.ofDiscard(topic, request),
                count -> count);
    }

    public CompletableFuture<Planned<RedriveSelection.Result>> redrive(
            String topic, String group, RedriveSelection selection, Optional<String> plan) {
        Triage triage = session.queues().triage(topic, group, selection.filter());
        return triage(
                FailureChoice.toRedrive(topic, group),
                new Confirmation(selection.isDryRun(), plan),
                () -> triage.select(selection),
                matches -> triage.redrive(selection, matches),
                Details.ofRedrive(topic, selection),
                RedriveSelection.Result::matched);
    }

    /** @param action only counts the messages in a dry run */
    private <T> CompletableFuture<Planned<T>> triage(
            FailureChoice choice,
            Confirmation confirmation,
            Supplier<CompletableFuture<List<Match>>> select,
            Function<List<Match>, CompletableFuture<T>> action,
            Detail request,
            ToIntFunction<T> count) {
        if (confirmation.isDryRun()) {
            return select.get()
                    .thenCompose(matches ->
                            action.apply(matches).thenApply(result -> Planned.of(result, choice.plan(matches))));
        }
        return session.queues()
                .audited(
                        choice.action(),
                        choice.group(),
                        request,
                        () -> select.get()
                                .thenCompose(matches -> action.apply(choice.confirmed(matches, confirmation))),
                        count)
                .thenApply(Planned::done);
    }

    /** Calls {@link PurgeSession#topic}. The result always has a plan. */
    public CompletableFuture<Planned<Purged>> purgeTopic(
            String topic, OptionalInt partition, StartPosition before, Confirmation confirmation) {
        return purge(true, topic, confirmation, options -> session.purges().topic(topic, partition, before, options));
    }

    /** Calls {@link PurgeSession#group}. The result always has a plan. */
    public CompletableFuture<Planned<Purged>> purgeGroup(
            String group, Optional<String> topic, Confirmation confirmation) {
        return purge(false, group, confirmation, options -> session.purges().group(group, topic, options));
    }

    private CompletableFuture<Planned<Purged>> purge(
            boolean isOfTopic,
            String name,
            Confirmation confirmation,
            Function<PurgeOptions, CompletableFuture<Purged>> purge) {
        Optional<String> bound = confirmation.bound();
        BiFunction<Purged, List<Effect>, Planned<Purged>> withPlan = (purged, effects) ->
                Planned.of(purged, Plan.of(Stream.of("purge", isOfTopic, name), effects, purged.plan()));
        return run(
                        confirmation,
                        () -> purge.apply(new PurgeOptions(true, bound))
                                .thenCompose(found -> planner.ofPurge(found, isOfTopic)
                                        .thenApply(effects -> withPlan.apply(found, effects))),
                        planned -> purge.apply(new PurgeOptions(false, planned.map(Purged::plan))))
                .thenApply(done -> done.plan().isPresent()
                        ? done
                        : withPlan.apply(done.result(), planner.ofFinishedPurge(done.result(), isOfTopic)));
    }

    public CompletableFuture<Planned<List<IdleGroup>>> pruneGroups(
            String prefix, Duration idle, boolean isForced, Confirmation confirmation) {
        return run(
                confirmation,
                () -> session.groups().prune(prefix, idle, isForced, true).thenCompose(this::planPruning),
                planned -> {
                    Optional<Set<String>> names = planned.map(
                            groups -> groups.stream().map(IdleGroup::group).collect(Collectors.toSet()));
                    return session.groups()
                            .prune(
                                    prefix,
                                    group -> names.map(some -> some.contains(group))
                                            .orElse(true),
                                    idle,
                                    isForced,
                                    false);
                });
    }

    private CompletableFuture<Planned<List<IdleGroup>>> planPruning(List<IdleGroup> groups) {
        List<String> names = groups.stream()
                .filter(group -> !group.isKept())
                .map(IdleGroup::group)
                .toList();
        return planner.ofPruning(names).thenApply(found -> {
            List<Effect> effects = new ArrayList<>(found);
            effects.add(
                    Effect.of(Effect.Kind.NOTE, (long) groups.size() - names.size(), "protected group", "Keeps {}."));
            return Planned.of(groups, Plan.of(Stream.concat(Stream.of("prune"), names.stream()), effects, ""));
        });
    }

    public CompletableFuture<Planned<List<LogGap>>> acceptGaps(String topic, Confirmation confirmation) {
        return run(
                confirmation,
                () -> session.topics().acceptGaps(topic, true).thenApply(gaps -> {
                    Effect effect = Effect.of(
                            Effect.Kind.MESSAGES,
                            gaps.stream()
                                    .mapToLong(gap -> gap.end() - gap.start())
                                    .sum(),
                            "lost offset",
                            "Readers pass {}, so older values of the lost keys may reappear.");
                    Stream<String> subject = Stream.concat(
                            Stream.of("accept gaps"), gaps.stream().map(LogGap::toString));
                    return Planned.of(gaps, Plan.of(subject, List.of(effect), ""));
                }),
                planned -> session.topics().acceptGaps(topic, false));
    }
}
