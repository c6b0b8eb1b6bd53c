package io.mq.core.command.schedule;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;
import java.util.List;
import java.util.OptionalLong;

/** Creates or replaces a schedule in the catalog shard. Returns whether the schedule is new. */
public record PutScheduleCommand(long now, Schedule schedule) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.PUT_SCHEDULE;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> budget.reserveSchedule(schedule),
                CommandTraits.QueueGrowth.NONE,
                CommandTraits.Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        schedule.pack(schedule.key().pack(out.add(now)));
    }

    public static PutScheduleCommand unpack(Unpacker in) {
        return new PutScheduleCommand(in.nextLong(), Schedule.unpack(ScheduleKey.unpack(in), in));
    }
}
