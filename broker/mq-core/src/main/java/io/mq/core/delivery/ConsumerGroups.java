package io.mq.core.delivery;

import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.delivery.ConsumerGroup.Grant;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.state.group.Generations;
import io.mq.core.state.group.GroupOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The in-memory membership and partition assignments of the consumer groups on this node. They do not survive a
 * restart. Committed offsets are stored separately, in the state machine.
 *
 * <p>Thread-safe. A single lock is enough, because membership changes are rare and no code blocks while holding it.
 */
final class ConsumerGroups implements ConsumerGroup.Guard {

    private static final Executor AFTER_RETRY_DELAY =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private record Key(String group, int topicId) {}

    private final StateView state;
    private final ConsumerGroup.ReaderOpener opener;
    private final GroupStarts starts;
    private final GroupAssigner assigner;

    /** The maximum number of groups in memory. At the limit, a group without members is evicted. */
    private final int groupsMax;

    private final int membersMax;
    private final Capacity groupLimit;
    private final Capacity memberLimit;

    /** Guarded by {@code this}. */
    private final Map<Key, ConsumerGroup> groups = new LinkedHashMap<>();

    /**
     * The groups indexed by name, so that describing all groups does not take quadratic time. Guarded by {@code this}.
     */
    private final Map<String, List<ConsumerGroup>> byName = new HashMap<>();

    /** Guarded by {@code this}, except for {@link SeekFences#isRaised}. */
    private final SeekFences fences = new SeekFences();

    /** Guarded by {@code this}. */
    private long lastRejoinNanos;

    ConsumerGroups(
            StateView state,
            ConsumerGroup.ReaderOpener opener,
            GroupStarts starts,
            GroupAssigner assigner,
            DeliveryConfig config,
            Capacities capacities) {
        this.state = state;
        this.opener = opener;
        this.starts = starts;
        this.assigner = assigner;
        this.groupsMax = config.groupsMax();
        this.membersMax = config.groupMembersMax();
        this.groupLimit = capacities.add(
                Capacity.ofSetting("mq.limits.groups-max/active", "consumer groups with members", "close some"),
                () -> new Fill(memberCounts().size(), groupsMax),
                () -> memberCounts().keySet().stream().map(key -> Holder.byPrefix("groups", key.group, 1)));
        this.memberLimit = capacities.addPerHolder(
                Capacity.ofSetting("mq.limits.group-members-max", "members of one group", "close some"),
                membersMax,
                () -> memberCounts().entrySet().stream()
                        .max(Map.Entry.comparingByValue())
                        .map(largest -> Holder.group(largest.getKey().group, largest.getValue()))
                        .stream());
    }

    private synchronized Map<Key, Integer> memberCounts() {
        return groups.entrySet().stream()
                .filter(each -> each.getValue().hasMembers())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().members().size()));
    }

    /**
     * Adds a member. An existing member with the same id is fenced: its subscription is ended, and its partitions are
     * reassigned after that. The fenced member does not count towards the member limit.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if there are too many groups or members
     */
    synchronized void join(
            String group, Topic topic, GroupMember member, Optional<DeliveryRole.Rejoin> rejoin, long nowNanos) {
        Key key = new Key(group, topic.id());
        ConsumerGroup joined = groups.get(key);
        if (joined == null) {
            requireGroupCapacity();
            joined = new ConsumerGroup(group, topic, opener, this);
            groups.put(key, joined);
            byName.computeIfAbsent(group, name -> new ArrayList<>()).add(joined);
        }
        List<GroupMember> earlier = joined.named(member.id());
        requireMemberCapacity(joined.members().size() - earlier.size());
        if (!earlier.isEmpty() && rejoin.filter(DeliveryRole.Rejoin::yields).isPresent()) {
            throw BrokerException.notLeading(
                    "consumer '%s' has already joined the group through another stream; subscribe again"
                            .formatted(member.id()));
        }
        earlier.forEach(ConsumerGroups::fence);
        if (rejoin.isPresent()) {
            lastRejoinNanos = nowNanos;
            joined.rejoin(member, rejoin.get().held(), nowNanos);
        } else {
            joined.join(member);
        }
    }

    private static void fence(GroupMember earlier) {
        earlier.subscription()
                .endLater(BrokerException.of(
                        Reason.MEMBER_FENCED,
                        "consumer '%s' was replaced by a newer subscription with the same id in this group; give each consumer its own consumer_id"
                                .formatted(earlier.id()),
                        Map.of("consumer_id", earlier.id())));
    }

    private void requireGroupCapacity() {
        if (groups.size() < groupsMax) {
            return;
        }
        remove(groups.values().stream()
                .filter(group -> !group.hasMembers())
                .findFirst()
                .orElseThrow(() -> DeliveryConfig.refusal(groupLimit, "consumer groups with members", groupsMax)));
    }

    private void remove(ConsumerGroup group) {
        groups.remove(new Key(group.name(), group.topic().id()));
        byName.computeIfPresent(group.name(), (name, same) -> same.remove(group) && same.isEmpty() ? null : same);
    }

    private List<ConsumerGroup> named(String group) {
        return byName.getOrDefault(group, List.of());
    }

    private void requireMemberCapacity(int others) {
        if (others >= membersMax) {
            throw DeliveryConfig.refusal(memberLimit, "members in this group", membersMax);
        }
    }

    synchronized void leave(String group, Topic topic, GroupMember member) {
        ConsumerGroup left = groups.get(new Key(group, topic.id()));
        if (left != null) {
            left.leave(member);
        }
    }

    @Override
    public synchronized void released(ConsumerGroup group, GroupMember member, int partition) {
        group.release(member, partition);
    }

    @Override
    public void assign(ConsumerGroup group, Grant grant, long after) {
        var _ = assigner.assign(group.name(), group.topic(), grant.partition(), after)
                .whenComplete((generation, failure) -> assigned(group, grant, generation, failure));
    }

    private synchronized void assigned(ConsumerGroup group, Grant grant, Long generation, Throwable failure) {
        if (failure == null) {
            group.granted(grant, generation);
        } else if (assigner.isUnavailable(group.topic(), grant.partition())) {
            // Ending the member would also stop its partitions in the other shards.
            AFTER_RETRY_DELAY.execute(() -> retryAssignment(group, grant));
        } else {
            group.assignmentFailed(grant, refusal("the assignment of partition " + grant.partition(), failure));
        }
    }

    private synchronized void retryAssignment(ConsumerGroup group, Grant grant) {
        group.retryAssignment(grant);
    }

    @Override
    public void begin(ConsumerGroup group, StartPosition start) {
        var _ = starts.begin(group.name(), group.topic(), start, partitions -> begun(group, partitions))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        startOffsetsFailed(group, failure);
                    }
                });
    }

    private synchronized void begun(ConsumerGroup group, Collection<Integer> partitions) {
        group.begun(partitions);
    }

    private synchronized void startOffsetsFailed(ConsumerGroup group, Throwable failure) {
        group.startOffsetsFailed(refusal("the group's start offsets", failure));
    }

    private static BrokerException refusal(String unstored, Throwable failure) {
        return Failures.toBrokerException(failure, unstored + " cannot be stored");
    }

    synchronized void topicChanged(Topic topic) {
        groups.values().stream()
                .filter(group -> group.topic().id() == topic.id())
                .forEach(group -> group.topicChanged(topic));
    }

    /** Called after a seek moved the group to {@code offset}. {@code end} is the partition's log end at that time. */
    synchronized void moved(String group, PartitionId partition, long offset, long end) {
        fences.raise(group, partition, offset, end);
        ConsumerGroup moved = groups.get(new Key(group, partition.topicId()));
        if (moved != null) {
            moved.restart(partition.partition());
        }
    }

    @Override
    public long generation(ConsumerGroup group, int partition) {
        return state.generation(group.name(), group.topic(), partition);
    }

    /** Called when any node has stored a new generation for the partition. */
    synchronized void generationBegun(String group, PartitionId partition) {
        ConsumerGroup known = groups.get(new Key(group, partition.topicId()));
        if (known != null) {
            known.restartIfOutdated(partition.partition());
        }
    }

    /** Removes the in-memory state of a deleted group. */
    synchronized void forget(String group) {
        named(group).stream().filter(each -> !each.hasMembers()).toList().forEach(this::remove);
        fences.forgetGroup(group);
    }

    /** @throws BrokerException {@link Reason#COMMIT_FENCED} if the commit would undo a seek */
    void requireNotFenced(String group, PartitionId partition, long offset) {
        // Most groups have had no recent seek, so their commits can skip the lock.
        if (fences.isRaised(group, partition)) {
            requireBehindFence(group, partition, offset);
        }
    }

    /** @throws BrokerException {@link Reason#COMMIT_FENCED} if a reassignment or a seek has ended this generation */
    synchronized void requireCurrent(String group, PartitionId partition, long itsGeneration) {
        ConsumerGroup current = groups.get(new Key(group, partition.topicId()));
        if (current == null || !current.isCurrent(partition.partition(), itsGeneration)) {
            throw Generations.outdated(new GroupOffset.Key(group, partition), itsGeneration);
        }
    }

    private synchronized void requireBehindFence(String group, PartitionId partition, long offset) {
        fences.requireNotFenced(group, partition, offset, () -> {
            ConsumerGroup committing = groups.get(new Key(group, partition.topicId()));
            return committing == null ? OptionalLong.empty() : committing.position(partition.partition());
        });
    }

    /** Removes the groups of a deleted topic. The caller ends their subscriptions. */
    synchronized void topicDeleted(Topic topic) {
        groups.values().stream()
                .filter(group -> group.topic().id() == topic.id())
                .toList()
                .forEach(this::remove);
        fences.forgetTopic(topic.id());
    }

    synchronized boolean hasMembers(String group) {
        return named(group).stream().anyMatch(ConsumerGroup::hasMembers);
    }

    synchronized Set<String> names() {
        return groups.values().stream()
                .filter(ConsumerGroup::hasMembers)
                .map(ConsumerGroup::name)
                .collect(Collectors.toSet());
    }

    /** Describes the members of a group across all topics. */
    synchronized List<MemberDescription> describe(String group) {
        List<MemberDescription> descriptions = new ArrayList<>();
        for (ConsumerGroup each : named(group)) {
            Map<GroupMember, List<Integer>> partitions = each.partitionsByMember();
            for (GroupMember member : each.members()) {
                descriptions.add(describe(each, member, partitions.getOrDefault(member, List.of())));
            }
        }
        return descriptions;
    }

    private static MemberDescription describe(ConsumerGroup group, GroupMember member, List<Integer> partitions) {
        Map<Integer, Long> positions = new TreeMap<>();
        for (int partition : partitions) {
            member.subscription()
                    .position(group.topic().partition(partition))
                    .ifPresent(position -> positions.put(partition, position));
        }
        return new MemberDescription(member.id(), member.client(), group.topic().name(), member.joinedAt(), positions);
    }

    synchronized void endWaits(long nowNanos) {
        groups.values().forEach(group -> group.endWaitIfDue(nowNanos, lastRejoinNanos));
    }
}
