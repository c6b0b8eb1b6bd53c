package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.schedule.AppendOccurrencesCommand;
import io.mq.core.command.schedule.ControlScheduleCommand;
import io.mq.core.command.schedule.ControlScheduleCommand.Control;
import io.mq.core.command.schedule.EncryptScheduleCommand;
import io.mq.core.command.schedule.PutScheduleCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand.Trigger;
import io.mq.core.message.PartitionId;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.message.schedule.ScheduleOwner;
import io.mq.core.message.schedule.Timing;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Generates one command of each type for repeating schedules. */
public final class ScheduleCommandMix {

    private ScheduleCommandMix() {}

    public static List<Command<?>> of(Random random, PartitionId partition) {
        ScheduleKey key = new ScheduleKey(partition.topicId(), "s" + random.nextInt(2));
        long now = random.nextInt(1000);
        List<Trigger> anyRevision = LongStream.range(0, 20)
                .mapToObj(revision -> new Trigger(key, revision, now + 1, partition.partition()))
                .toList();
        return List.of(
                new PutScheduleCommand(now, schedule(key, 1 + random.nextInt(2))),
                new EncryptScheduleCommand(key, batch()),
                new TriggerSchedulesCommand(random.nextInt(9), anyRevision),
                new AppendOccurrencesCommand(partition, now % 2, now % 2 + 1, batch()),
                new ControlScheduleCommand(key, List.of(Control.values()).get(random.nextInt(3)), now));
    }

    public static Schedule schedule(ScheduleKey key, int minute) {
        return new Schedule(
                key,
                Timing.cron(minute + " * * * *", ""),
                MissedPolicy.NONE,
                new ScheduleOwner("ann", "id"),
                batch().bytes());
    }

    public static RecordBatch batch() {
        return RecordBatch.of(List.of(Records.record("tick")));
    }
}
