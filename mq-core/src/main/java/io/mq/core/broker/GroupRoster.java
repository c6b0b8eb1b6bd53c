package io.mq.core.broker;

import io.mq.core.command.DeleteGroupCommand;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.Names;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Which consumer groups there may be: how they are named, how many there are, and which make room for others.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
final class GroupRoster {
    /** Few, since each may lose where it was told to begin. */
    private static final int FORGOTTEN_AT_ONCE = 16;

    private final Shards shards;
    private final StateView state;
    private final Subscriptions subscriptions;
    private final Limits limits;
    private final GroupSequencer sequencer;

    GroupRoster(Shards shards, Subscriptions subscriptions, Limits limits, GroupSequencer sequencer) {
        this.shards = shards;
        this.state = shards.state();
        this.subscriptions = subscriptions;
        this.limits = limits;
        this.sequencer = sequencer;
    }

    void requireValidName(String group) {
        Names.requireValid("consumer_group", group, limits.nameCharsMax());
    }

    /**
     * A group that nobody is in and that has never committed makes room for another one: programs may well join with a name
     * of their own at each start.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED} where a group would be one too many
     */
    void requireRoomFor(String group) {
        // The names are worth counting only where the shards have that many in all.
        if (state.hasGroup(group) || state.groupCount() < limits.groupsMax()) {
            return;
        }
        Set<String> groups = state.groups();
        int surplus = groups.size() + 1 - limits.groupsMax();
        if (surplus > 0 && !forgetIdle(groups, surplus)) {
            // A group whose last member leaves without a commit makes room.
            throw Limits.reached("another consumer group", limits.groupsMax(), "mq.limits.groups-max")
                    .retryAfter(Subscriptions.ROOM_RETRY);
        }
    }

    /** The same when memory for metadata is short. Only a group's coordinator knows that it has no members. */
    void forgetSomeIdle() {
        Set<String> coordinated = state.groups();
        coordinated.removeIf(group -> !shards.home(group).leadership().isLeading());
        var unused = forgetIdle(coordinated, FORGOTTEN_AT_ONCE);
    }

    /** @return whether there are as many that may be forgotten */
    private boolean forgetIdle(Set<String> groups, int count) {
        Set<String> live = subscriptions.groupsWithMembers();
        List<String> idle = groups.stream()
                .filter(group -> !live.contains(group) && !hasSomethingToKeep(group))
                .limit(count)
                .toList();
        idle.forEach(this::forgetIfIdle);
        return idle.size() == count;
    }

    private boolean hasSomethingToKeep(String group) {
        return state.offsets(group).anyMatch(GroupOffset::isCommitted)
                || !state.settings(group).equals(GroupSettings.DEFAULTS);
    }

    private void forgetIfIdle(String group) {
        // A commit that was submitted before is applied once the barriers have passed, and a later one waits for this
        // change.
        var unused = sequencer.change(
                group,
                () -> shards.passBarriers()
                        .thenCompose(passed -> hasSomethingToKeep(group) || subscriptions.hasMembers(group)
                                ? CompletableFuture.completedFuture(false)
                                : deleteEverywhere(group)
                                        .whenComplete((wasThere, failure) -> subscriptions.groupDeleted(group))));
    }

    CompletableFuture<Boolean> deleteEverywhere(String group) {
        return shards.all().stream()
                .map(shard -> shard.journal().submit(new DeleteGroupCommand(group)))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalOr))
                .orElseThrow();
    }
}
