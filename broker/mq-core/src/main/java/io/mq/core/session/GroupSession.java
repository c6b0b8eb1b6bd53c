package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.Broker;
import io.mq.core.broker.group.GroupDescription;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.broker.group.PruneRequest;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.message.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The part of a {@link Session} that describes and deletes consumer groups, and changes their offsets. */
public final class GroupSession {

    private final Session session;
    private final Broker broker;
    private final Authorizer authorizer;

    GroupSession(Session session, Broker broker) {
        this.session = session;
        this.broker = broker;
        this.authorizer = session.authorizer();
    }

    public CompletableFuture<Committed> commit(
            String group, String topic, int partition, long offset, String metadata) {
        requireCommitter(group, topic);
        return broker.groups().commit(group, topic, partition, offset, metadata);
    }

    public CompletableFuture<Committed> commit(
            String group, String topic, int partition, long offset, String metadata, long generation) {
        requireCommitter(group, topic);
        return broker.groups().commit(group, topic, partition, offset, metadata, generation);
    }

    public CompletableFuture<Committed> commitFetched(
            String group, String topic, int partition, long offset, String metadata, long generation) {
        requireCommitter(group, topic);
        return broker.groups().commitFromFetchSession(group, topic, partition, offset, metadata, generation);
    }

    /**
     * Checks that the caller may commit offsets. This needs {@code consume} on the topic as well as on the group,
     * because a commit in a queue group acknowledges a message.
     */
    void requireCommitter(String group, String topic) {
        authorizer.require(Operation.CONSUME, Kind.GROUP, group);
        authorizer.require(Operation.CONSUME, Kind.TOPIC, topic);
        session.groupAccess().requireFilterCovers(group, topic);
    }

    public CompletableFuture<List<Sought>> seek(SeekRequest request) {
        authorizer.require(Operation.SEEK, Kind.GROUP, request.group());
        authorizer.requireVisible(Kind.TOPIC, request.topic());
        session.groupAccess().requireFilterCovers(request.group(), request.topic());
        if (request.isDryRun()) {
            return broker.groups().seek(request);
        }
        Detail target =
                Detail.of("topic", request.topic()).and(Details.ofPosition("to", request.partition(), request.to()));
        return session.audited(
                "seek",
                Resource.group(request.group()),
                target,
                () -> broker.groups().seek(request),
                partitions -> target.and(Details.ofSeek(request.topic(), partitions)));
    }

    /** Like {@link #seek}, but also returns the description of the topic. */
    public CompletableFuture<TopicSeekResult> seekTopic(SeekRequest request) {
        return seek(request)
                .thenApply(partitions -> new TopicSeekResult(broker.topics().describe(request.topic()), partitions));
    }

    /** Returns the sorted names of the groups that are visible to the caller. */
    public List<String> names() {
        return broker.groups().names().stream()
                .filter(name -> authorizer.sees(Kind.GROUP, name))
                .toList();
    }

    /** Describes a group, omitting the topics that are hidden from the caller. */
    public GroupDescription describe(String group) {
        authorizer.requireVisible(Kind.GROUP, group);
        return visiblePartOf(group)
                .withMembers(member -> broker.clients().local().identify(group, member));
    }

    GroupDescription visiblePartOf(String group) {
        return broker.groups().describe(group).restrictedTo(topic -> authorizer.sees(Kind.TOPIC, topic));
    }

    public List<GroupPartition> offsets(String group, String topic) {
        authorizer.requireVisible(Kind.GROUP, group);
        authorizer.requireVisible(Kind.TOPIC, topic);
        return broker.groups().offsets(group, topic);
    }

    public CompletableFuture<Boolean> delete(String group) {
        return delete(group, () -> broker.groups().delete(group));
    }

    /** Prunes the idle groups that have a prefix, and that the caller could also delete one by one. */
    public CompletableFuture<List<IdleGroup>> prune(String prefix, Duration idle, boolean isForced, boolean isDryRun) {
        return prune(prefix, group -> true, idle, isForced, isDryRun);
    }

    CompletableFuture<List<IdleGroup>> prune(
            String prefix, Predicate<String> isSelected, Duration idle, boolean isForced, boolean isDryRun) {
        if (!authorizer.operations(Kind.GROUP, Optional.empty()).contains(Operation.DELETE)) {
            throw authorizer.refused(Operation.DELETE, Resource.group("*"), "delete any group");
        }
        if (!prefix.isEmpty()) {
            Names.requireValid("prefix", prefix, Names.CHARS_MAX);
        }
        PruneRequest request = new PruneRequest(List.of(), idle, isForced, isDryRun);
        Supplier<CompletableFuture<List<IdleGroup>>> prune = () -> broker.idleGroups()
                .select(
                        group -> group.startsWith(prefix)
                                && isSelected.test(group)
                                && authorizer.allows(Operation.DELETE, Kind.GROUP, group),
                        topic -> authorizer.sees(Kind.TOPIC, topic))
                .thenCompose(groups -> broker.idleGroups().prune(request.withGroups(groups)));
        Detail criteria = Detail.of("idle for", idle).and(Detail.of("forced").onlyIf(isForced));
        return isDryRun
                ? prune.get()
                : session.audited(
                        "prune",
                        Resource.group(prefix + "*"),
                        criteria,
                        prune,
                        groups -> Details.ofPruning(criteria, groups));
    }

    <T> CompletableFuture<T> delete(String group, Supplier<CompletableFuture<T>> deletion) {
        return whenDeletable(
                group,
                () -> session.audited(
                        "delete",
                        Resource.group(group),
                        session.groupAccess()
                                .findStored(group)
                                .map(Details::ofGroup)
                                .orElse(Detail.of("topics", List.of())),
                        deletion));
    }

    <T> CompletableFuture<T> whenDeletable(String group, Supplier<CompletableFuture<T>> action) {
        authorizer.require(Operation.DELETE, Kind.GROUP, group);
        return session.groupAccess().whenTopicsVisible(Operation.DELETE, "delete", group, action);
    }
}
