package io.mq.core.backlog;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.queue.LeaseCommand.Choice;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.message.group.RetryPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the messages to lease to one member. It takes the messages that the demand names, or else the oldest
 * ready ones, until a limit on their number or size is reached.
 */
final class LeaseSelection {
    private final LeaseDemand demand;
    private final RetryPolicy retries;
    private final List<Slot> picked = new ArrayList<>();
    private int countMax;
    private long bytes;

    LeaseSelection(LeaseDemand demand, RetryPolicy retries, int allowance) {
        this.demand = demand;
        this.retries = retries;
        this.countMax = Math.min(demand.messagesMax(), allowance);
    }

    static List<Slot> from(Slots slots, LeaseDemand demand, RetryPolicy retries, int allowance, int level) {
        LeaseSelection pick = new LeaseSelection(demand, retries, allowance);
        if (!demand.choices().isEmpty()) {
            // A consumer that has reconnected holds leases under several member ids.
            Lease own = demand.lease();
            pick.addChoices(
                    slots,
                    held -> held.memberId() == own.memberId()
                            || (level >= FeatureLevels.RELEASE_0_6
                                    && held.consumerId().equals(own.consumerId())));
            return pick.picked;
        }
        Slot ready = slots.first(Status.READY);
        while (ready != null && pick.tryAdd(ready)) {
            ready = slots.next(Status.READY, ready.offset + 1);
        }
        if (demand.takesKeyRuns()) {
            pick.addSuccessors();
        }
        return pick.picked;
    }

    private void addChoices(Slots slots, Predicate<Lease> isOwn) {
        Set<Slot> added = new HashSet<>();
        for (Choice choice : demand.choices()) {
            Slot slot = slots.find(choice.offset());
            boolean isAvailable = slot != null
                    && (slot.status == Status.READY || follows(slot, slots.find(choice.predecessor()), added, isOwn));
            if (isAvailable && added.add(slot) && !tryAdd(slot)) {
                return;
            }
        }
    }

    private static boolean follows(Slot slot, Slot predecessor, Set<Slot> added, Predicate<Lease> isOwn) {
        return slot.status == Status.BLOCKED
                && predecessor != null
                && predecessor.nextOfKey == slot
                && (added.contains(predecessor) || isHeld(predecessor, isOwn));
    }

    static boolean isHeld(Slot slot, Predicate<Lease> isOwn) {
        return slot.status == Status.LEASED && isOwn.test(slot.hold.lease());
    }

    /**
     * Extends the selection with later messages of the selected keys, for a worker that accepts several messages per
     * key. Messages are added round-robin by key, so that one key cannot fill the whole batch.
     */
    private void addSuccessors() {
        int readyCount = picked.size();
        for (int i = 0; i < picked.size(); i++) {
            Slot next = picked.get(i).nextOfKey;
            if (next != null && next.status == Status.BLOCKED) {
                tryAdd(next);
            }
        }
        if (picked.size() > readyCount) {
            picked.sort(Comparator.comparingLong(slot -> slot.offset));
        }
    }

    List<Slot> picked() {
        return List.copyOf(picked);
    }

    boolean isSuspect(Slot slot) {
        return slot.heldMax(retries) < Integer.MAX_VALUE;
    }

    boolean tryAdd(Slot slot) {
        boolean isFirst = picked.isEmpty() && demand.isNewBatch();
        boolean isAlone = slot.isAtLastRetry(retries);
        int countMaxWithSlot = Math.min(countMax, slot.heldMax(retries) - demand.held());
        if (picked.size() >= countMaxWithSlot || (!isFirst && (isAlone || bytes + slot.bytes > demand.bytesMax()))) {
            return false;
        }
        picked.add(slot);
        bytes += slot.bytes;
        countMax = isAlone ? 1 : countMaxWithSlot;
        return true;
    }
}
