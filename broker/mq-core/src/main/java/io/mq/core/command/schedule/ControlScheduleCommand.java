package io.mq.core.command.schedule;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.schedule.ScheduleKey;

/** Pauses, resumes or deletes a schedule. Returns whether the schedule existed. */
public record ControlScheduleCommand(ScheduleKey key, Control control, long now) implements Command<Boolean> {

    public enum Control {
        PAUSE,
        RESUME,
        DELETE
    }

    @Override
    public CommandType type() {
        return CommandType.CONTROL_SCHEDULE;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        key.pack(out).add(control).add(now);
    }

    public static ControlScheduleCommand unpack(Unpacker in) {
        return new ControlScheduleCommand(ScheduleKey.unpack(in), in.nextOf(Control.values()), in.nextLong());
    }
}
