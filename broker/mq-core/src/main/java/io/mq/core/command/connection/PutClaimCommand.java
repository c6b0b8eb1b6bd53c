package io.mq.core.command.connection;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Claim;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.OptionalLong;

/**
 * Stores a claim unless another one excludes it, and returns whether it is new. A claim in the state {@code DELETING}
 * needs no connection, and starts the deletion of a durable subscription.
 */
public record PutClaimCommand(Claim claim) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.PUT_CLAIM;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> claim.isHeld() ? budget.reserveClaim(claim) : 0,
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        claim.pack(out);
    }

    public static PutClaimCommand unpack(Unpacker in) {
        return new PutClaimCommand(Claim.unpack(in));
    }
}
