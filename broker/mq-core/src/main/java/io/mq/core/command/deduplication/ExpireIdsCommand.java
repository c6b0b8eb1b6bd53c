package io.mq.core.command.deduplication;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/** Frees the pages of deduplication ids whose windows have all ended. Returns the number of pages. */
public record ExpireIdsCommand(long now) implements Command<Integer> {
    @Override
    public CommandType type() {
        return CommandType.EXPIRE_DEDUPLICATION_IDS;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(now);
    }

    public static ExpireIdsCommand unpack(Unpacker in) {
        return new ExpireIdsCommand(in.nextLong());
    }
}
