package io.mq.core.command.transaction;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;

/**
 * Removes the sequence numbers of idle transactors. Returns the number of transactors removed.
 *
 * @param idleSince the cutoff; a transactor that was active at or after this time is kept
 */
public record ExpireTransactorsCommand(List<Long> transactors, long idleSince) implements Command<Integer> {

    @Override
    public CommandType type() {
        return CommandType.EXPIRE_TRANSACTORS;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.addAll(transactors, id -> out.add(id)).add(idleSince);
    }

    public static ExpireTransactorsCommand unpack(Unpacker in) {
        return new ExpireTransactorsCommand(in.nextList(in::nextLong), in.nextLong());
    }
}
