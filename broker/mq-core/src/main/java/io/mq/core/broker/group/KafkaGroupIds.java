package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.SetGroupIdCommand;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.group.KafkaGroupId;
import io.mq.core.task.BackgroundTask;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Remembers the Kafka id of each group whose name does not determine it. The coordinator's shard stores the id before
 * the group gets a member or an offset, and keeps it until the group has neither.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class KafkaGroupIds {

    /** The number of concurrent removals: enough to share fsyncs, and too few to crowd out other commands. */
    private static final int REMOVALS_MAX = 128;

    /** Covers the time from a claim to its member or offset, and the time for which an empty group is still listed. */
    private static final long GRACE_MILLIS = KafkaMembers.EMPTY_GROUP_LIFETIME.toMillis();

    private final Shards shards;
    private final GroupLimiter limiter;
    private final GroupSequencer sequencer;
    private final InstantSource clock;
    private final BackgroundTask task;

    /** When a sweep first found each group gone, unless a client has claimed it since. */
    private final Map<String, Long> goneSinceMillis = new ConcurrentHashMap<>();

    KafkaGroupIds(Shards shards, GroupLimiter limiter, GroupSequencer sequencer, InstantSource clock) {
        this.shards = shards;
        this.limiter = limiter;
        this.sequencer = sequencer;
        this.clock = clock;
        this.task = shards.tasks().add("the ids of deleted Kafka groups cannot be removed");
    }

    /** Returns the id under which Kafka clients see a group. */
    public String idOf(String group) {
        return stored(group).orElse(group);
    }

    private Optional<String> stored(String group) {
        return Optional.ofNullable(holderOf(group).state().kafkaGroups().ids().get(group));
    }

    /** The first shard has the ids from before a single node became a cluster. */
    private Shard holderOf(String group) {
        Shard own = shards.coordinatorShard(group);
        return own.state().kafkaGroups().ids().containsKey(group) ? own : shards.catalog();
    }

    /**
     * Checks that an id may use the group of its name. The name itself always may, because a group is listed under it until its id is stored.
     *
     * @throws BrokerException {@link Reason#INVALID_NAME} if the id is too long, or the group has another id
     */
    public void requireUsable(KafkaGroupId id) {
        if (id.text().length() > KafkaGroupId.CHARS_MAX) {
            throw BrokerException.of(
                    Reason.INVALID_NAME,
                    "a group id may have %d characters, found %d; use a shorter group.id"
                            .formatted(KafkaGroupId.CHARS_MAX, id.text().length()));
        }
        if (!id.isName() && hasOtherOwner(id) && mayExist(id.name())) {
            throw BrokerException.of(
                    Reason.INVALID_NAME,
                    "the group id has the name '%s' in mq, which belongs to a group with another id; use another group.id, or delete that group"
                            .formatted(id.name()));
        }
    }

    private boolean hasOtherOwner(KafkaGroupId id) {
        return stored(id.name()).filter(owner -> !owner.equals(id.text())).isPresent();
    }

    /** A shard that is installing a snapshot lacks its offsets. */
    private boolean mayExist(String group) {
        return shards.state().hasGroup(group) || limiter.mayHaveMembers(group) || !shards.areLoaded();
    }

    /**
     * Stores the id if necessary, or refuses like {@link #requireUsable}. A join or commit must wait for the result, and
     * first {@linkplain KafkaGroups#admitEmpty admit} a new group.
     */
    public CompletableFuture<Boolean> claim(CoordinatorEpoch coordinator, KafkaGroupId id) {
        if (!id.isAmbiguous()) {
            return CompletableFuture.completedFuture(false);
        }
        // A group may only seem deleted, because this node lags in the shard that has its offsets.
        CompletableFuture<Void> informed =
                hasOtherOwner(id) && !mayExist(id.name()) ? shards.caughtUp() : CompletableFuture.completedFuture(null);
        return informed.thenCompose(done -> sequencer.commit(id.name(), () -> store(coordinator, id)));
    }

    private CompletableFuture<Boolean> store(CoordinatorEpoch coordinator, KafkaGroupId id) {
        requireUsable(id);
        goneSinceMillis.remove(id.name());
        boolean exists = mayExist(id.name());
        // A client that uses the name of an existing group must not take it from the id that the name stands for.
        if (stored(id.name()).equals(Optional.of(id.text())) || (exists && id.isName())) {
            return CompletableFuture.completedFuture(false);
        }
        return shards.coordinatorShard(id.name())
                .journal()
                .submit(new SetGroupIdCommand(coordinator, id.name(), Optional.of(id.text())));
    }

    public void startOn(ScheduledExecutorService scheduler) {
        task.repeat(scheduler, Duration.ofMinutes(1), () -> task.start("group ids", this::sweep));
    }

    /** Removes the ids of groups that have been gone since an earlier call. */
    public CompletableFuture<Void> sweep() {
        List<String> gone = shards.all().stream()
                .flatMap(shard -> shard.state().kafkaGroups().ids().keySet().stream())
                .filter(this::isGone)
                .sorted()
                .toList();
        goneSinceMillis.keySet().retainAll(Set.copyOf(gone));
        gone.forEach(group -> goneSinceMillis.merge(group, clock.millis(), Math::min));
        List<String> due = gone.stream().filter(this::isDue).toList();
        // The barriers make a slow first commit visible before the group is checked again.
        return Chunks.inTurn(
                due,
                REMOVALS_MAX,
                some -> shards.passBarriers()
                        .thenCompose(done -> CompletableFuture.allOf(some.stream()
                                .map(group -> sequencer.change(group, () -> remove(group)))
                                .toArray(CompletableFuture[]::new))));
    }

    private boolean isDue(String group) {
        return goneSinceMillis.getOrDefault(group, Long.MAX_VALUE) <= clock.millis() - GRACE_MILLIS;
    }

    /** Only the coordinator knows the members, and it lists an empty group for as long as it has records of it. */
    private boolean isGone(String group) {
        Shard shard = shards.coordinatorShard(group);
        return !mayExist(group)
                && !shard.state().kafkaGroups().mayHaveRecordsOf(group)
                && shard.leadership().isLeading();
    }

    private CompletableFuture<Boolean> remove(String group) {
        Shard shard = shards.coordinatorShard(group);
        // Read the epoch first, so that a coordinator that is elected after the check fences the removal.
        var coordinator =
                new CoordinatorEpoch(shard.number(), shard.state().kafkaGroups().epochOf(shard.number()));
        return isDue(group) && isGone(group)
                ? holderOf(group).journal().submit(new SetGroupIdCommand(coordinator, group, Optional.empty()))
                : CompletableFuture.completedFuture(false);
    }
}
