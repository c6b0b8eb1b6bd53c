package io.mq.core.queue.lease;

import io.mq.core.backlog.BacklogSummary;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.queue.context.PendingRecords;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * A backlog as it will probably be after this node's commands in flight. A wrong forecast can only waste a lease
 * command, because the state machine decides what the command gets.
 *
 * @param unread the number of messages after {@code summary.next()}, including the pending ones
 * @param admitting what the commands in flight have yet to add to the backlog
 * @param isChosen tests whether a command in flight names an offset
 */
record Forecast(
        BacklogSummary summary, long unread, PendingRecords pending, Admission admitting, LongPredicate isChosen) {

    /** Returns the forecast that ignores all commands in flight. */
    static Forecast unchanged(BacklogSummary summary, long unread) {
        return new Forecast(summary, unread, PendingRecords.NONE, Admission.NONE, offset -> false);
    }

    /** Returns what the commands in flight and one more will add to the backlog. */
    Admission admittingWith(Admission next) {
        return admitting.to() == admitting.from()
                ? next
                : new Admission(
                        admitting.from(),
                        Math.max(admitting.to(), next.to()),
                        Stream.concat(admitting.arrivals().stream(), next.arrivals().stream())
                                .toList());
    }
}
