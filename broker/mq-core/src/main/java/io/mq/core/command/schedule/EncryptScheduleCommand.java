package io.mq.core.command.schedule;

import io.mq.batch.RecordBatch;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.schedule.ScheduleKey;

/** Replaces a schedule's template if it is still unencrypted. Returns whether it was. */
public record EncryptScheduleCommand(ScheduleKey key, RecordBatch template) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.ENCRYPT_SCHEDULE;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        key.pack(out).add(template.bytes());
    }

    public static EncryptScheduleCommand unpack(Unpacker in) {
        return new EncryptScheduleCommand(ScheduleKey.unpack(in), in.nextBatch());
    }
}
