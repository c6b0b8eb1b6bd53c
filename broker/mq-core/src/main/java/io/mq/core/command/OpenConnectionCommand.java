package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Creates or resumes a connection record, and returns its new epoch.
 *
 * @param isResume whether a missing record is an error
 */
public record OpenConnectionCommand(long id, String user, boolean isResume) implements PackedCommand<Long> {

    @Override
    public CommandType type() {
        return CommandType.OPEN_CONNECTION;
    }

    @Override
    public void pack(Packer out) {
        out.add(id).add(user).add(isResume);
    }

    static OpenConnectionCommand unpack(Unpacker in) {
        return new OpenConnectionCommand(in.nextLong(), in.nextText(), in.nextFlag());
    }
}
