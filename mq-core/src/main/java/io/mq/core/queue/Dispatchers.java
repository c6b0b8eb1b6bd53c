package io.mq.core.queue;

import io.mq.core.delivery.DeliveryConfig;
import io.mq.core.delivery.MemberDescription;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The dispatchers of a node: one for each queue group and topic while somebody waits here. Safe for use by any thread. */
public final class Dispatchers {
    private final QueueContext context;
    private final DeliveryConfig config;

    /** By topic id, then by group; changed under {@code this}. */
    private final Map<Integer, Map<String, Served>> byTopic = new ConcurrentHashMap<>();

    /** Guarded by {@code this}. */
    private int members;

    /** Guarded by {@code this}. Why nobody is taken any more; null while they are. */
    private BrokerException closedFor;

    private record Served(String group, Dispatcher dispatcher, Set<Member> members) {}

    Dispatchers(QueueContext context, DeliveryConfig config) {
        this.context = context;
        this.config = config;
    }

    /** @param whenKnown told the member's dispatcher, before that serves it */
    synchronized void add(Topic topic, Member member, Consumer<Dispatcher> whenKnown) {
        if (closedFor != null) {
            throw closedFor;
        }
        if (members >= config.subscriptionsMax()) {
            throw BrokerException.of(
                            Reason.LIMIT_REACHED,
                            "%d consumers of queues wait here already; end some or raise mq.limits.subscriptions-max"
                                    .formatted(members),
                            Map.of(
                                    "limit",
                                    "mq.limits.subscriptions-max",
                                    "max",
                                    Integer.toString(config.subscriptionsMax())))
                    .retryAfter(Subscriptions.ROOM_RETRY);
        }
        Served served = byTopic.computeIfAbsent(topic.id(), id -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        member.request.group(),
                        group -> new Served(
                                group,
                                new Dispatcher(context, group, topic, left -> remove(topic.id(), left)),
                                ConcurrentHashMap.newKeySet()));
        served.members.add(member);
        members++;
        whenKnown.accept(served.dispatcher);
        served.dispatcher.add(member);
    }

    private synchronized void remove(int topicId, Member member) {
        Map<String, Served> groups = byTopic.get(topicId);
        Served served = groups.get(member.request.group());
        served.members.remove(member);
        members--;
        if (served.members.isEmpty()) {
            groups.remove(served.group);
        }
        if (groups.isEmpty()) {
            byTopic.remove(topicId);
        }
    }

    private Stream<Served> all() {
        return byTopic.values().stream().flatMap(groups -> groups.values().stream());
    }

    /** A partition has grown. */
    public void advanced(PartitionId partition) {
        if (!byTopic.isEmpty()) {
            byTopic.getOrDefault(partition.topicId(), Map.of()).values().forEach(served -> served.dispatcher.wake());
        }
    }

    public void changed(QueueId queue) {
        Served served =
                byTopic.getOrDefault(queue.partition().topicId(), Map.of()).get(queue.group());
        if (served != null) {
            served.dispatcher.wake();
        }
    }

    public void topicDeleted(Topic topic) {
        BrokerException reason = BrokerException.of(
                Reason.TOPIC_DELETED,
                "topic '%s' has been deleted".formatted(topic.name()),
                Map.of("topic", topic.name()));
        byTopic.getOrDefault(topic.id(), Map.of())
                .values()
                .forEach(served -> served.dispatcher.end(member -> true, reason));
    }

    /** Ends streams that another node is to serve, and has all look at the time; to be called several times a second. */
    public void review() {
        all().forEach(served -> context.host()
                .refusalOfStreams(served.group)
                .ifPresentOrElse(
                        reason -> served.dispatcher.end(Membership.class::isInstance, reason),
                        served.dispatcher::wake));
    }

    /** Ends everything, and takes nobody new. */
    public synchronized void endAll(BrokerException reason) {
        closedFor = reason;
        all().forEach(served -> served.dispatcher.end(member -> true, reason));
    }

    Stream<Membership> streams(String group) {
        return byTopic.values().stream()
                .map(groups -> groups.get(group))
                .filter(Objects::nonNull)
                .flatMap(served -> served.members.stream())
                .filter(Membership.class::isInstance)
                .map(Membership.class::cast);
    }

    /** The streams of a group, by name. */
    public List<MemberDescription> members(String group) {
        return streams(group)
                .map(Membership::describe)
                .sorted(Comparator.comparing(MemberDescription::consumerId))
                .toList();
    }

    /** Streams, and calls that wait. */
    public synchronized int count() {
        return members;
    }
}
