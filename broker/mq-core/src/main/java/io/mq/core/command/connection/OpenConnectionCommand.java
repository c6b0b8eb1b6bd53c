package io.mq.core.command.connection;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.OptionalLong;

/**
 * Creates or resumes a connection record, and returns its new epoch.
 *
 * @param isResume whether a missing record is an error
 */
public record OpenConnectionCommand(long id, String user, boolean isResume) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.OPEN_CONNECTION;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> isResume ? 0 : budget.reserveConnection(user),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        out.add(id).add(user).add(isResume);
    }

    public static OpenConnectionCommand unpack(Unpacker in) {
        return new OpenConnectionCommand(in.nextLong(), in.nextText(), in.nextFlag());
    }
}
