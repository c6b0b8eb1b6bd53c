package io.mq.core.command;

import io.mq.core.message.Packer;

/** Ends the retention hold that a restore or recovery has placed on a shard. Returns whether there was a hold. */
public record ResumeRetentionCommand() implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.RESUME_RETENTION;
    }

    @Override
    public void pack(Packer out) {
        // The command has no fields.
    }
}
