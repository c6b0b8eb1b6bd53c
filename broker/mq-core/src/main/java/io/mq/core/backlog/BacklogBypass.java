package io.mq.core.backlog;

import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.AdmitEarlyCommand.Bypass;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.DeliveryState;
import java.util.List;
import java.util.Optional;

/** Plans and applies the admission of messages that pass busy keys. Only the state machine's thread may apply. */
public final class BacklogBypass {
    private final Backlog backlog;
    private final KeyOrder order;
    private final EarlyOffsets early;
    private final History history;

    BacklogBypass(Backlog backlog, KeyOrder order, EarlyOffsets early, History history) {
        this.backlog = backlog;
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
            Bypass bypass = new Bypass(history.total(DeliveryState.SKIPPED), filtered);
            return Optional.of(
                    new AdmitEarlyCommand(backlog.id(), now, backlog.next(), last, arrivals, Optional.of(bypass)));
        }
    }

    boolean isOutdated(Bypass bypass) {
        return bypass.skipped() != history.total(DeliveryState.SKIPPED);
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
