package io.mq.core.command.store;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;

/** Ends the retention hold that a restore or recovery has placed on a shard. Returns whether there was a hold. */
public record ResumeRetentionCommand() implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.RESUME_RETENTION;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        // The command has no fields.
    }
}
