package io.mq.core.command;

import io.mq.core.message.Claim;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Stores a claim unless another one excludes it, and returns whether it is new. A claim in the state {@code DELETING}
 * needs no connection, and starts the deletion of a durable subscription.
 */
public record PutClaimCommand(Claim claim) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.PUT_CLAIM;
    }

    @Override
    public void pack(Packer out) {
        claim.pack(out);
    }

    static PutClaimCommand unpack(Unpacker in) {
        return new PutClaimCommand(Claim.unpack(in));
    }
}
