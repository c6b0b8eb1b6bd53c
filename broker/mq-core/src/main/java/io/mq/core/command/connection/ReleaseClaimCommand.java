package io.mq.core.command.connection;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Claim;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Releases a held claim, or removes one that is not held. Releasing a connection record releases all its claims.
 * Returns false and does nothing if the claim is missing, in another state, or has a later epoch.
 *
 * @param epochMax keeps a former leader from expiring a record that its client has resumed at the new leader
 */
public record ReleaseClaimCommand(long id, Claim.State state, long epochMax) implements Command<Boolean> {

    public ReleaseClaimCommand(Claim claim) {
        this(claim.id(), claim.state(), claim.epoch());
    }

    @Override
    public CommandType type() {
        return CommandType.RELEASE_CLAIM;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(id).add(state).add(epochMax);
    }

    public static ReleaseClaimCommand unpack(Unpacker in) {
        return new ReleaseClaimCommand(in.nextLong(), in.nextOf(Claim.State.values()), in.nextLong());
    }
}
