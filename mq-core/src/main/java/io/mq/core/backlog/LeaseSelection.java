package io.mq.core.backlog;

import io.mq.core.command.LeaseCommand.LeaseDemand;
import io.mq.core.message.RetryPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Selects the messages to lease to one member. It takes ready messages, oldest first, until a limit on their number or
 * size is reached.
 */
final class LeaseSelection {
    private final LeaseDemand demand;
    private final RetryPolicy retries;
    private final List<Slot> picked = new ArrayList<>();
    private int countMax;
    private long bytes;

    private LeaseSelection(LeaseDemand demand, RetryPolicy retries, int allowance) {
        this.demand = demand;
        this.retries = retries;
        this.countMax = Math.min(demand.messagesMax(), allowance);
    }

    static List<Slot> from(Slots slots, LeaseDemand demand, RetryPolicy retries, int allowance) {
        LeaseSelection pick = new LeaseSelection(demand, retries, allowance);
        Slot ready = slots.first(Status.READY);
        while (ready != null && pick.tryAdd(ready)) {
            ready = slots.next(Status.READY, ready.offset + 1);
        }
        if (demand.takesKeyRuns()) {
            pick.addSuccessors();
        }
        return pick.picked;
    }

    /**
     * Extends the selection with later messages of the selected keys, for a worker that accepts several messages per
     * key. Messages are added round-robin by key, so that one key cannot fill the whole batch.
     */
    private void addSuccessors() {
        for (int i = 0; i < picked.size(); i++) {
            Slot next = picked.get(i).nextOfKey;
            if (next != null && next.status == Status.BLOCKED) {
                tryAdd(next);
            }
        }
        picked.sort(Comparator.comparingLong(slot -> slot.offset));
    }

    private boolean tryAdd(Slot slot) {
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
