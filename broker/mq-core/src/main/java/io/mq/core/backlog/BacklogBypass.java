package io.mq.core.backlog;

import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.AdmitEarlyCommand.Bypass;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Choice;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.RetryPolicy;
import java.util.List;
import java.util.Optional;

/** Plans and applies the admission of messages that pass busy keys. Only the state machine's thread may apply. */
public final class BacklogBypass {
    private final Backlog backlog;
    private final Slots slots;
    private final KeyOrder order;
    private final EarlyOffsets early;
    private final History history;

    BacklogBypass(Backlog backlog, Slots slots, KeyOrder order, EarlyOffsets early, History history) {
        this.backlog = backlog;
        this.slots = slots;
        this.order = order;
        this.early = early;
        this.history = history;
    }

    /** Returns the number of a key's unsettled messages in the backlog that are not leased. */
    public int countWaiting(long key) {
        synchronized (backlog) {
            return order.countWaiting(key);
        }
    }

    /**
     * Names a demand's messages if it is the {@linkplain KeyTurns turn} of the keys behind a busy key.
     *
     * @param distance how many offsets those keys must be behind the oldest ready message
     */
    public LeaseDemand withTurn(LeaseDemand demand, RetryPolicy retries, int distance) {
        synchronized (backlog) {
            Slot oldest = slots.first(Status.READY);
            if (oldest == null) {
                return demand;
            }
            long far = oldest.offset + distance;
            LeaseSelection selection = new LeaseSelection(demand, retries, Integer.MAX_VALUE);
            if (order.turns()
                    .take(oldest, slots.from(Status.READY, far), selection)
                    .isEmpty()) {
                return demand;
            }
            Slot near = oldest;
            while (near.offset < far && selection.tryAdd(near)) {
                near = slots.next(Status.READY, near.offset + 1);
            }
            return demand.of(selection.picked().stream()
                    .map(slot -> new Choice(slot.offset, Choice.NO_PREDECESSOR))
                    .toList());
        }
    }

    public long nextUnread(long from) {
        synchronized (backlog) {
            return early.nextAbsent(Math.max(from, backlog.next()));
        }
    }

    public long countUnreadBelow(long offset) {
        return backlog.countUnreadBelow(offset);
    }

    /** Returns the heap that the queue needs to remember which offsets it has admitted early. */
    public long heapBytes() {
        return backlog.withLock(early::heapBytes);
    }

    /**
     * Returns a command that relies on everything that the queue has read so far, and so is refused after a seek.
     *
     * @param seeks the value of {@link Backlog#seeks} before the scan. The result is empty if it has changed.
     */
    public Optional<AdmitEarlyCommand> plan(int seeks, long now, List<Arrival> arrivals, List<Long> filtered) {
        synchronized (backlog) {
            if (backlog.seeks() != seeks) {
                return Optional.empty();
            }
            List<Long> last = early.last().stream().boxed().toList();
            Bypass bypass = new Bypass(history.revision(), filtered);
            return Optional.of(
                    new AdmitEarlyCommand(backlog.id(), now, backlog.next(), last, arrivals, Optional.of(bypass)));
        }
    }

    boolean isOutdated(Bypass bypass) {
        return bypass.skipped() != history.revision();
    }

    /** Runs after the arrivals have been added. */
    void apply(Bypass bypass, List<Arrival> arrivals) {
        for (long offset : bypass.filtered()) {
            if (!backlog.hasReadUnderLock(offset)) {
                early.add(offset);
                history.add(offset, offset + 1, DeliveryState.FILTERED);
            }
        }
        early.compact(bypass.filtered().stream().mapToLong(Long::longValue));
        early.compact(arrivals.stream().mapToLong(Arrival::offset));
    }
}
