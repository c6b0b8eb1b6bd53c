package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The members and partition assignment of one consumer group in one topic.
 *
 * <p>A partition changes owner in two steps. First, it is revoked from the old owner, whose other partitions are
 * unaffected. Then, once delivery to the old owner has stopped, the new owner starts at the committed offset. A
 * partition is assigned only after the group's start offset in it has been stored.
 *
 * <p>Not thread-safe; guarded by {@link ConsumerGroups}.
 */
final class ConsumerGroup {

    /** Opens a partition reader for a member at the group's committed offset. */
    interface ReaderOpener {
        Subscription.ReaderFactory opening(
                Topic topic, PartitionId partition, String group, DeliveryAttempts attempts, long generation);
    }

    /** The callbacks from a group to {@code ConsumerGroups}, whose lock guards the group. */
    interface Guard {

        /** Reports that a member has stopped reading a partition. The implementation must call {@link #release}. */
        void released(ConsumerGroup group, GroupMember member, int partition);

        /**
         * Stores a new generation for a partition that is being assigned. The implementation must then call
         * {@link #granted} or {@link #assignmentFailed}.
         *
         * @param after the partition's previous generation, or 0 if unknown
         */
        void assign(ConsumerGroup group, Grant grant, long after);

        /** Returns the latest stored generation of a partition. */
        long generation(ConsumerGroup group, int partition);

        /**
         * Stores start offsets in the partitions where the group has none. The implementation must then call
         * {@link #begun}.
         */
        void begin(ConsumerGroup group, StartPosition start);
    }

    /**
     * The assignment of a partition to a member.
     *
     * @param number a sequence number that is unique within the group
     */
    record Grant(GroupMember member, int partition, long number) {}

    private final String name;
    private final ReaderOpener opener;

    private final Guard guard;

    private Topic topic;

    /**
     * The partitions in which the group is known to have an offset. The set is cleared when the last member leaves,
     * because the offsets of an empty group can be deleted.
     */
    private final Set<Integer> begun = new HashSet<>();

    /** The number of partitions for which start offsets have been requested or stored. */
    private int beginning;

    /** The members in join order. */
    private final List<GroupMember> members = new ArrayList<>();

    /** The current owner of each partition, including owners whose assignment is still being stored. */
    private final Map<Integer, GroupMember> owners = new HashMap<>();

    /** The target assignment that the last rebalance computed. */
    private Map<Integer, GroupMember> wanted = Map.of();

    /** The assignments whose new generation is still being stored, by partition. */
    private final Map<Integer, Grant> granting = new HashMap<>();

    /** The number of assignments made so far. */
    private long grants;

    /** The partitions that are being revoked from their owners. */
    private final Set<Integer> revoking = new HashSet<>();

    /**
     * The partitions that must be assigned again because the owner's position or generation is outdated, for example
     * after a seek.
     */
    private final Set<Integer> moved = new HashSet<>();

    /** For each partition, the generation under which its owner reads it. */
    private final Map<Integer, Long> generations = new HashMap<>();

    private final Map<Integer, DeliveryAttempts> attempts = new HashMap<>();
    private final RejoinClaims claims = new RejoinClaims();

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

    /** Returns the members with this id: the current member, and any fenced members that have not ended yet. */
    List<GroupMember> named(String memberId) {
        return members.stream().filter(member -> member.id().equals(memberId)).toList();
    }

    boolean hasMembers() {
        return !members.isEmpty();
    }

    /** Returns the partitions of each member. Members without partitions are omitted. */
    Map<GroupMember, List<Integer>> partitionsByMember() {
        return StickyAssignor.byOwner(owners, topic.partitions());
    }

    void join(GroupMember member) {
        members.add(member);
        begin();
        rebalance();
    }

    /**
     * Adds a member that lost its previous coordinator.
     *
     * @param held the generation of each partition that the member is still reading
     */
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

    /** Called when the group's start offsets in these partitions have been stored. */
    void begun(Collection<Integer> partitions) {
        if (hasMembers()) {
            begun.addAll(partitions);
            rebalance();
        }
    }

    /** Ends all members because the group's start offsets could not be stored. The members must join again. */
    void startOffsetsFailed(BrokerException reason) {
        beginning = 0;
        members.forEach(member -> member.subscription().endLater(reason));
    }

    /** Removes a member whose subscription has ended, and rebalances. */
    void leave(GroupMember member) {
        members.remove(member);
        claims.withdraw(member);
        owners.entrySet().removeIf(entry -> {
            boolean isFreed = member.equals(entry.getValue());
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

    /** Completes a revocation after the member has stopped reading the partition. */
    void release(GroupMember member, int partition) {
        if (member.equals(owners.get(partition)) && revoking.remove(partition)) {
            owners.remove(partition);
            if (claims.areAwaited() || claims.has(partition)) {
                rebalance();
            } else {
                // Give the partition to the member that the last rebalance chose, without rebalancing again. One join
                // may move hundreds of partitions, and a rebalance for each of them would take quadratic time.
                grant(wanted.get(partition), partition);
            }
        }
    }

    /** Returns whether this generation belongs to the partition's current owner and no seek has happened since. */
    boolean isCurrent(int partition, long generation) {
        return owners.containsKey(partition)
                && !granting.containsKey(partition)
                && generations.getOrDefault(partition, 0L) == generation
                && !moved.contains(partition);
    }

    /**
     * Revokes a partition so that it is assigned again, usually to the same member, starting at the committed offset.
     */
    void restart(int partition) {
        GroupMember owner = owners.get(partition);
        if (owner != null) {
            moved.add(partition);
            revoke(owner, partition);
        }
    }

    /** Returns the next offset to be sent to the partition's owner, or empty if it has no owner or is being revoked. */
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
        wanted = StickyAssignor.balance(members, topic.partitions(), owners);
        wanted.forEach((partition, member) -> {
            GroupMember owner = owners.get(partition);
            if (owner == null) {
                if (begun.contains(partition)) {
                    grant(member, partition);
                }
            } else if (!owner.equals(member)) {
                revoke(owner, partition);
            }
        });
    }

    /**
     * Lets rejoining members keep the partitions that they claimed. A claim is accepted if the partition has no owner
     * and the claim names the partition's latest generation. The member continues with that generation, so no new one
     * is stored.
     */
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

    /**
     * Reassigns a partition if its stored generation is newer than its owner's, because the owner can then neither read
     * nor commit. This happens when a previous group coordinator stores an assignment late.
     */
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

    /**
     * Called when an assignment's new generation has been stored. The member starts reading, unless the assignment was
     * withdrawn meanwhile.
     */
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

    /** Tries again to store an assignment, unless it was withdrawn meanwhile. */
    void retryAssignment(Grant grant) {
        if (grant.equals(granting.get(grant.partition()))) {
            guard.assign(this, grant, generations.getOrDefault(grant.partition(), 0L));
        }
    }

    /** Ends a member whose assignment could not be stored. The member must join again. */
    void assignmentFailed(Grant grant, BrokerException reason) {
        if (grant.equals(granting.get(grant.partition()))) {
            grant.member().subscription().endLater(reason);
        }
    }
}
