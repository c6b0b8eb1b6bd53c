package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The members of one consumer group in one topic and who of them reads what. A partition changes hands in two steps:
 * its owner is told to give it up and goes on with the others; when it has sent its last message of it, and not before,
 * the next owner begins where the group has committed. A partition has no owner before the group has an offset in it.
 *
 * <p>Not thread-safe; {@link ConsumerGroups} guards it.
 */
final class ConsumerGroup {

    /** Opens a member's reader of a partition at the group's committed offset. */
    interface ReaderOpener {
        Subscription.ReaderFactory opening(
                Topic topic, PartitionId partition, String group, DeliveryAttempts attempts, long generation);
    }

    /** What a group has done for it by who guards it. */
    interface Guard {

        /** A member has stopped reading a partition; to be answered by {@link #release}. */
        void released(ConsumerGroup group, GroupMember member, int partition);

        /**
         * A member is to read a partition; to be answered by {@link #granted} or {@link #endUngranted}.
         *
         * @param after the partition's generation before; 0 for none that is known
         */
        void assign(ConsumerGroup group, Grant grant, long after);

        /** The latest generation in a partition's log. */
        long generation(ConsumerGroup group, int partition);

        /** The group may have no offset in some partition; to be answered by {@link #begun}. */
        void begin(ConsumerGroup group, StartPosition start);
    }

    /**
     * A partition for a member.
     *
     * @param number no other grant of the group has it
     */
    record Grant(GroupMember member, int partition, long number) {}

    private final String name;
    private final ReaderOpener opener;

    private final Guard guard;

    private Topic topic;

    /** Partitions in which the group is known to have an offset; empty while it has no members, as they may be deleted. */
    private final Set<Integer> begun = new HashSet<>();

    /** How many of the topic's partitions the group has been asked to begin, or has begun. */
    private int beginning;

    /** In the order in which they joined. */
    private final List<GroupMember> members = new ArrayList<>();

    /** Who may be sending each partition now, or as soon as the partition's log has it. */
    private final Map<Integer, GroupMember> owners = new HashMap<>();

    /** The owners that the last rebalance chose. */
    private Map<Integer, GroupMember> wanted = Map.of();

    /** Grants that the partition's log is not known to have. */
    private final Map<Integer, Grant> granting = new HashMap<>();

    /** How many there have been. */
    private long grants;

    /** Partitions whose owner has been told to give them up. */
    private final Set<Integer> revoking = new HashSet<>();

    /** Partitions that a seek has moved, until their next owner begins. */
    private final Set<Integer> moved = new HashSet<>();

    /** The generation of each owner that is in the partition's log. */
    private final Map<Integer, Long> generations = new HashMap<>();

    private final Map<Integer, DeliveryAttempts> attempts = new HashMap<>();
    private final Claims claims = new Claims();

    ConsumerGroup(String name, Topic topic, ReaderOpener opener, Guard guard) {
        this.name = name;
        this.topic = topic;
        this.opener = opener;
        this.guard = guard;
    }

    String name() {
        return name;
    }

    Topic topic() {
        return topic;
    }

    List<GroupMember> members() {
        return List.copyOf(members);
    }

    /** The members of this name: the present one and fenced ones that have not ended yet. */
    List<GroupMember> named(String memberId) {
        return members.stream().filter(member -> member.id().equals(memberId)).toList();
    }

    boolean hasMembers() {
        return !members.isEmpty();
    }

    /** The partitions that each member reads; a member without any is missing. */
    Map<GroupMember, List<Integer>> partitionsByMember() {
        return Assignment.byOwner(owners, topic.partitions());
    }

    void join(GroupMember member) {
        members.add(member);
        begin();
        rebalance();
    }

    /** @param held the generation of each partition that the member has gone on reading */
    void rejoin(GroupMember member, Map<Integer, Long> held, long nowNanos) {
        if (members.isEmpty()) {
            claims.awaitAll(topic.partitions(), nowNanos);
        }
        held.forEach((partition, generation) -> {
            if (partition >= 0 && partition < topic.partitions()) {
                claims.add(member, partition, generation);
            }
        });
        join(member);
    }

    void endWaitIfDue(long nowNanos, long lastRejoinNanos) {
        if (claims.endWaitIfDue(nowNanos, lastRejoinNanos)) {
            rebalance();
        }
    }

    private void begin() {
        if (hasMembers() && beginning < topic.partitions()) {
            beginning = topic.partitions();
            guard.begin(this, members.get(0).start());
        }
    }

    /** The group has an offset in these partitions. */
    void begun(Collection<Integer> partitions) {
        if (hasMembers()) {
            begun.addAll(partitions);
            rebalance();
        }
    }

    /** The group has not got an offset in each partition: who is in it has to come again. */
    void endUnbegun(BrokerException reason) {
        beginning = 0;
        members.forEach(member -> member.subscription().endLater(reason));
    }

    /** The member sends nothing any more. */
    void leave(GroupMember member) {
        members.remove(member);
        claims.withdraw(member);
        owners.entrySet().removeIf(entry -> {
            boolean isFreed = entry.getValue() == member;
            if (isFreed) {
                revoking.remove(entry.getKey());
                granting.remove(entry.getKey());
            }
            return isFreed;
        });
        if (members.isEmpty()) {
            begun.clear();
            beginning = 0;
        }
        rebalance();
    }

    /** The member sends nothing of this partition any more. */
    void release(GroupMember member, int partition) {
        if (owners.get(partition) == member && revoking.remove(partition)) {
            owners.remove(partition);
            if (claims.areAwaited() || claims.has(partition)) {
                rebalance();
            } else {
                // One join may move hundreds of partitions, and a rebalance for each would take quadratic time.
                grant(wanted.get(partition), partition);
            }
        }
    }

    /** Whether this is the generation of the partition's present owner, and no seek has moved the group since. */
    boolean isCurrent(int partition, long generation) {
        return owners.containsKey(partition)
                && !granting.containsKey(partition)
                && generations.getOrDefault(partition, 0L) == generation
                && !moved.contains(partition);
    }

    /** Has a partition's owner give it up and, unless others are due, begin again where the group has committed. */
    void restart(int partition) {
        GroupMember owner = owners.get(partition);
        if (owner != null) {
            moved.add(partition);
            revoke(owner, partition);
        }
    }

    /** The next offset that the partition's owner will be sent; empty while it changes hands or has no owner. */
    OptionalLong position(int partition) {
        GroupMember owner = owners.get(partition);
        return owner == null || revoking.contains(partition)
                ? OptionalLong.empty()
                : owner.subscription().position(topic.partition(partition));
    }

    void topicChanged(Topic changed) {
        topic = changed;
        begin();
        rebalance();
    }

    private void rebalance() {
        honourClaims();
        if (claims.areAwaited()) {
            return;
        }
        wanted = Assignment.balance(members, topic.partitions(), owners);
        wanted.forEach((partition, member) -> {
            GroupMember owner = owners.get(partition);
            if (owner == null) {
                if (begun.contains(partition)) {
                    grant(member, partition);
                }
            } else if (owner != member) {
                revoke(owner, partition);
            }
        });
    }

    /** Leaves free partitions with who reads them in their latest generation: that takes no word to their logs. */
    private void honourClaims() {
        for (int partition : begun) {
            if (!owners.containsKey(partition)) {
                claims.take(partition)
                        .filter(claim ->
                                claim.generation() > 0 && claim.generation() == guard.generation(this, partition))
                        .ifPresent(claim -> {
                            owners.put(partition, claim.member());
                            moved.remove(partition);
                            open(claim.member(), partition, claim.generation());
                        });
            }
        }
    }

    /** Where a former home has given a partition away, its owner here can neither read nor commit: it has to begin again. */
    void restartIfOutdated(int partition) {
        if (owners.containsKey(partition)
                && !granting.containsKey(partition)
                && guard.generation(this, partition) > generations.getOrDefault(partition, 0L)) {
            restart(partition);
        }
    }

    private void revoke(GroupMember owner, int partition) {
        if (revoking.add(partition)) {
            granting.remove(partition);
            owner.revoke(topic.partition(partition), () -> guard.released(this, owner, partition));
        }
    }

    private void grant(GroupMember member, int partition) {
        owners.put(partition, member);
        moved.remove(partition);
        grants++;
        Grant grant = new Grant(member, partition, grants);
        granting.put(partition, grant);
        guard.assign(this, grant, generations.getOrDefault(partition, 0L));
    }

    /** The partition's log has it that this is a new generation; the member may read, unless the group has changed since. */
    void granted(Grant grant, long generation) {
        int partition = grant.partition();
        if (granting.remove(partition, grant)) {
            open(grant.member(), partition, generation);
            restartIfOutdated(partition);
        }
    }

    private void open(GroupMember member, int partition, long generation) {
        generations.put(partition, generation);
        DeliveryAttempts counted = attempts.computeIfAbsent(partition, p -> new DeliveryAttempts());
        member.subscription().assign(opener.opening(topic, topic.partition(partition), name, counted, generation));
    }

    /** It could not be written down who reads the partition: the member has to come again. */
    void endUngranted(Grant grant, BrokerException reason) {
        if (grant.equals(granting.get(grant.partition()))) {
            grant.member().subscription().endLater(reason);
        }
    }
}
