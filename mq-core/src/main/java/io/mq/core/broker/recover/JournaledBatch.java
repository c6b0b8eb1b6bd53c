package io.mq.core.broker.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.command.AppendCommand;
import io.mq.core.command.Command;
import io.mq.core.command.CopyMessagesCommand;
import io.mq.core.command.ScheduleCommand;
import io.mq.core.command.StoreDueTimesCommand;
import io.mq.core.command.UnscheduleCommand;
import io.mq.core.message.PartitionId;
import java.util.Optional;

/** A batch that a command appends to a log. */
record JournaledBatch(PartitionId log, RecordBatch batch) {

    static Optional<JournaledBatch> of(Command<?> command) {
        if (command instanceof AppendCommand append) {
            return Optional.of(new JournaledBatch(append.partition(), append.batch()));
        } else if (command instanceof ScheduleCommand schedule) {
            return Optional.of(new JournaledBatch(schedule.log(), schedule.batch()));
        } else if (command instanceof StoreDueTimesCommand times) {
            return Optional.of(new JournaledBatch(times.log(), times.batch()));
        } else if (command instanceof CopyMessagesCommand copy) {
            return Optional.of(new JournaledBatch(copy.target(), copy.batch()));
        } else if (command instanceof UnscheduleCommand due) {
            return due.batch().map(batch -> new JournaledBatch(due.partition(), batch));
        }
        return Optional.empty();
    }
}
