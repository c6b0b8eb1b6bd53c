package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;

/**
 * Removes the sequence numbers of idle transactors. Returns the number of transactors removed.
 *
 * @param idleSince the cutoff; a transactor that was active at or after this time is kept
 */
public record ExpireTransactorsCommand(List<Long> transactors, long idleSince) implements PackedCommand<Integer> {

    @Override
    public CommandType type() {
        return CommandType.EXPIRE_TRANSACTORS;
    }

    @Override
    public void pack(Packer out) {
        out.addAll(transactors, id -> out.add(id)).add(idleSince);
    }

    static ExpireTransactorsCommand unpack(Unpacker in) {
        return new ExpireTransactorsCommand(in.nextList(in::nextLong), in.nextLong());
    }
}
