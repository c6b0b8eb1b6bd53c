package io.mq.core.delivery;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;

/**
 * The members of the Kafka groups that this node coordinates. Kafka's coordinator decides who is a member, and the
 * listener reports its answers here. This class charges the members to the memory budget, and shows them to the rest of
 * the broker.
 *
 * <p>Thread-safe.
 */
public final class KafkaMembers {

    /** The estimated heap that a group takes in Kafka's coordinator, without its members. */
    private static final int GROUP_BYTES = 3000;

    /** The estimated heap that a member takes here and in Kafka's coordinator, without what it has sent. */
    private static final int MEMBER_BYTES = 2000;

    private static final int PARTITION_BYTES = 200;

    /** Kafka's coordinator keeps a group for up to this long after its last member has left. */
    public static final Duration EMPTY_GROUP_LIFETIME = Duration.ofMinutes(2);

    /**
     * Who a member is.
     *
     * @param instanceId the id of a static member; empty for a dynamic one
     * @param client the member's network address
     */
    public record Identity(String instanceId, String client, MemberDescription.Origin origin, Instant joinedAt) {}

    private static final class Member {
        Identity identity;
        long sentBytes;
        long sessionNanos;
        long heardNanos;
        boolean isWaiting;
        /** Whether {@link #sessionNanos} is a guess, so that only the coordinator knows when the session ends. */
        boolean isAdopted;

        Map<String, List<Integer>> assigned = Map.of();
    }

    private static final class Group {
        final Map<String, Member> members = new LinkedHashMap<>();
        long usedNanos;

        /** The charge for the members' partitions, and its highest value so far. */
        long assignedBytes;

        long assignedBytesPeak;

        long bytes() {
            return GROUP_BYTES
                    + assignedBytes
                    + members.values().stream()
                            .mapToLong(member -> MEMBER_BYTES + member.sentBytes)
                            .sum();
        }
    }

    private final MemoryAccount memory;
    private final Capacity memberLimit;
    private final LongSupplier nanoClock;

    /** Guarded by {@code this}. */
    private final Map<String, Group> groups = new HashMap<>();

    /** Guarded by {@code this}. */
    private Predicate<String> isLoading = name -> false;

    private volatile Consumer<String> deletionListener = name -> {};

    KafkaMembers(MemoryAccount memory, int membersMax, LongSupplier nanoClock) {
        this.memory = memory;
        this.nanoClock = nanoClock;
        this.memberLimit = memory.capacities()
                .addPerHolder(
                        Capacity.ofSetting("mq.limits.group-members-max/kafka", "members of one group", "close some"),
                        membersMax,
                        () -> memberCounts().stream());
    }

    /** Returns the limit on a group's size, which Kafka's group coordinator enforces. */
    public Capacity memberLimit() {
        return memberLimit;
    }

    private synchronized List<Holder> memberCounts() {
        return groups.entrySet().stream()
                .map(each -> Holder.group(each.getKey(), each.getValue().members.size()))
                .toList();
    }

    synchronized List<Holder> memoryHolders() {
        return groups.entrySet().stream()
                .map(each ->
                        Holder.byPrefix("groups", each.getKey(), each.getValue().bytes()))
                .toList();
    }

    /**
     * Adds or updates a member whose request the coordinator has yet to answer. The member does not expire before
     * {@link #answered} is called.
     *
     * @param sentBytes the heap that the coordinator needs for the member's subscription and ids
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if the member does not fit into the memory budget
     */
    public synchronized void admit(String name, String id, Identity identity, long sentBytes, Duration session) {
        Group group = groups.get(name);
        Member member = group == null ? null : group.members.get(id);
        if (member == null) {
            ReaderMemory.acquire(memory, MEMBER_BYTES + sentBytes + (group == null ? GROUP_BYTES : 0));
            member = add(name, id, identity);
            member.sentBytes = sentBytes;
        }
        grow(name, id, sentBytes);
        member.sessionNanos = session.toNanos();
        member.isWaiting = true;
        member.isAdopted = false;
    }

    /**
     * Adds a member that the coordinator has already, unless it is known. It is charged, but never refused.
     *
     * @param session the silence after which {@link #takeOverdue} returns the member. It does not {@link #expire}
     */
    public synchronized void adopt(
            String name, String id, Identity identity, Map<String, List<Integer>> partitions, Duration session) {
        if (find(name, id) == null) {
            memory.charge(MEMBER_BYTES + (groups.containsKey(name) ? 0 : GROUP_BYTES));
            Member member = add(name, id, identity);
            member.sessionNanos = session.toNanos();
            member.isAdopted = true;
            setAssigned(groups.get(name), member, partitions);
        }
    }

    /**
     * Refuses a group without stored offsets while the empty groups take most of the room that consumers have left. A flood of
     * throwaway groups then slows down only itself. Commits from outside make groups fastest, so they are refused first.
     */
    public synchronized void requireRoomForNewGroup(String name, boolean isJoin) {
        int headroomPerGroup = GROUP_BYTES / (isJoin ? 7 : 3);
        boolean mayBeShort = memory.used() + (long) groups.size() * headroomPerGroup > ReaderMemory.limit(memory);
        if (mayBeShort && !groups.containsKey(name)) {
            long empty = groups.values().stream()
                    .filter(group -> group.members.isEmpty())
                    .count();
            ReaderMemory.requireBytes(memory, empty * headroomPerGroup);
        }
    }

    /** Charges for a group that the coordinator creates for a commit from outside, or throws like {@link #admit}. */
    public synchronized void admitEmpty(String name) {
        if (!groups.containsKey(name)) {
            ReaderMemory.acquire(memory, GROUP_BYTES);
        }
        groups.computeIfAbsent(name, absent -> new Group()).usedNanos = nanoClock.getAsLong();
    }

    private Member add(String name, String id, Identity identity) {
        Member member = new Member();
        member.identity = identity;
        member.heardNanos = nanoClock.getAsLong();
        groups.computeIfAbsent(name, absent -> new Group()).members.put(id, member);
        return member;
    }

    /** Records through which connection a known member has spoken last. */
    public synchronized void locate(String name, String id, String client, MemberDescription.Origin origin) {
        Member member = find(name, id);
        if (member != null) {
            member.identity = new Identity(member.identity.instanceId(), client, origin, member.identity.joinedAt());
        }
    }

    /** Returns the topics in which a member has partitions. */
    public synchronized Set<String> topicsOf(String name, String id) {
        Member member = find(name, id);
        return member == null ? Set.of() : member.assigned.keySet();
    }

    /** Returns those of the topics in which no member has partitions, or none while the members are being loaded. */
    public synchronized List<String> unassigned(String name, List<String> topics) {
        if (isLoading.test(name)) {
            return List.of();
        }
        Collection<Member> members =
                groups.getOrDefault(name, new Group()).members.values();
        return topics.stream()
                .filter(topic -> members.stream().noneMatch(member -> member.assigned.containsKey(topic)))
                .toList();
    }

    /** Raises the charge of a known member to {@code sentBytes}, or throws like {@link #admit}. */
    public synchronized void grow(String name, String id, long sentBytes) {
        Member member = find(name, id);
        if (member != null && sentBytes > member.sentBytes) {
            ReaderMemory.acquire(memory, sentBytes - member.sentBytes);
            member.sentBytes = sentBytes;
        }
    }

    /** Starts the session timeout of an admitted member, under the id that the coordinator has given it. */
    public synchronized void answered(String name, String id, String givenId) {
        Member member = find(name, id);
        if (member == null) {
            return;
        }
        Map<String, Member> members = groups.get(name).members;
        members.remove(id);
        // A static member replaces its predecessor.
        leave(name, givenId, member.identity.instanceId());
        members.put(givenId, member);
        member.isWaiting = false;
        member.heardNanos = nanoClock.getAsLong();
    }

    /** Renews a member's session, and returns whether the member is known. */
    public synchronized boolean renew(String name, String id) {
        Member member = find(name, id);
        if (member != null) {
            member.heardNanos = nanoClock.getAsLong();
        }
        return member != null;
    }

    /**
     * Records the partitions of a member, by topic, or throws like {@link #admit}. A member may always have as many as
     * its group has had, so that a rebalance does not fail.
     */
    public synchronized void assign(String name, String id, Map<String, List<Integer>> partitions) {
        Member member = find(name, id);
        if (member == null) {
            return;
        }
        Group group = groups.get(name);
        if (bytesOf(partitions) > group.assignedBytesPeak) {
            ReaderMemory.requireBytes(memory, bytesOf(partitions) - bytesOf(member.assigned));
        }
        setAssigned(group, member, partitions);
    }

    private void setAssigned(Group group, Member member, Map<String, List<Integer>> partitions) {
        memory.charge(bytesOf(partitions));
        memory.release(bytesOf(member.assigned));
        group.assignedBytes += bytesOf(partitions) - bytesOf(member.assigned);
        group.assignedBytesPeak = Math.max(group.assignedBytesPeak, group.assignedBytes);
        member.assigned = partitions;
    }

    private static long bytesOf(Map<String, List<Integer>> partitions) {
        return partitions.values().stream().mapToLong(List::size).sum() * PARTITION_BYTES;
    }

    /** Removes the member with this id, and the static member with this instance id unless that is empty. */
    public synchronized void leave(String name, String id, String instanceId) {
        Group group = groups.get(name);
        if (group != null) {
            remove(
                    group,
                    each -> each.getKey().equals(id)
                            || (!instanceId.isEmpty()
                                    && each.getValue().identity.instanceId().equals(instanceId)));
        }
    }

    /** Removes the members whose sessions have ended. Must be called regularly. */
    public synchronized void expire() {
        long now = nanoClock.getAsLong();
        for (Group group : groups.values()) {
            remove(
                    group,
                    each -> !each.getValue().isWaiting
                            && !each.getValue().isAdopted
                            && now - each.getValue().heardNanos > each.getValue().sessionNanos);
        }
        forget(name -> groups.get(name).members.isEmpty()
                && now - groups.get(name).usedNanos > EMPTY_GROUP_LIFETIME.toNanos());
    }

    /** Returns the ids of the silent adopted members by group, and does so again after {@code interval}. */
    public synchronized Map<String, List<String>> takeOverdue(Duration interval) {
        long now = nanoClock.getAsLong();
        Map<String, List<String>> overdue = new HashMap<>();
        groups.forEach((name, group) -> group.members.forEach((id, member) -> {
            if (member.isAdopted && now - member.heardNanos > member.sessionNanos) {
                member.heardNanos = now - member.sessionNanos + interval.toNanos();
                overdue.computeIfAbsent(name, first -> new ArrayList<>()).add(id);
            }
        }));
        return overdue;
    }

    /** Removes groups that the coordinator no longer has. */
    public synchronized void forget(Predicate<String> isGone) {
        for (String name : groups.keySet().stream().filter(isGone).toList()) {
            remove(groups.remove(name), each -> true);
            memory.release(GROUP_BYTES);
        }
    }

    private void remove(Group group, Predicate<Map.Entry<String, Member>> isRemoved) {
        group.members.entrySet().removeIf(each -> {
            if (!isRemoved.test(each)) {
                return false;
            }
            memory.release(MEMBER_BYTES + each.getValue().sentBytes);
            setAssigned(group, each.getValue(), Map.of());
            group.usedNanos = nanoClock.getAsLong();
            return true;
        });
    }

    private Member find(String name, String id) {
        Group group = groups.get(name);
        return group == null ? null : group.members.get(id);
    }

    public synchronized boolean hasMembers(String name) {
        return groups.containsKey(name) && !groups.get(name).members.isEmpty();
    }

    synchronized Set<String> groupsWithMembers() {
        return groups.keySet().stream().filter(this::hasMembers).collect(Collectors.toSet());
    }

    /**
     * Describes each member once for each of its topics, or once with an empty topic if it has no partitions.
     *
     * @param position gives the position in a topic's partition. Kafka's consumers report only what they commit
     */
    synchronized List<MemberDescription> describe(String name, ToLongBiFunction<String, Integer> position) {
        List<MemberDescription> described = new ArrayList<>();
        groups.getOrDefault(name, new Group()).members.forEach((id, member) -> {
            Identity who = member.identity;
            Map<String, List<Integer>> assigned = member.assigned.isEmpty() ? Map.of("", List.of()) : member.assigned;
            assigned.forEach((topic, partitions) -> {
                Map<Integer, Long> positions = new TreeMap<>();
                partitions.forEach(partition -> positions.put(partition, position.applyAsLong(topic, partition)));
                described.add(new MemberDescription(id, who.client(), topic, who.joinedAt(), positions, who.origin()));
            });
        });
        return described;
    }

    /** @param test tells whether a group may have stored members that its coordinator has yet to {@link #adopt} */
    public synchronized void setLoading(Predicate<String> test) {
        isLoading = test;
    }

    /** @param listener makes Kafka's coordinator drop its records of an empty group; must not block */
    public void onGroupDeleted(Consumer<String> listener) {
        deletionListener = listener;
    }

    public void groupDeleted(String name) {
        deletionListener.accept(name);
    }

    /** Returns the error for an operation that Kafka's consumers would not notice, if the group may have any. */
    public synchronized Optional<BrokerException> refusal(String name, String operation) {
        if (hasMembers(name)) {
            return Optional.of(BrokerException.of(
                    Reason.GROUP_HAS_MEMBERS,
                    "consumer group '%s' has Kafka clients as members; stop them before you %s"
                            .formatted(name, operation),
                    Map.of("consumer_group", name)));
        }
        return isLoading.test(name)
                ? Optional.of(BrokerException.notLeading("this node is loading the group's Kafka members; retry"))
                : Optional.empty();
    }

    /** Throws the {@link #refusal}, if there is one. */
    public void requireNone(String name, String operation) {
        refusal(name, operation).ifPresent(refusal -> {
            throw refusal;
        });
    }
}
