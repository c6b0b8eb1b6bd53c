package io.mq.core.command.store;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Begins a snapshot or a cleanup of the object store, and returns a new epoch. The epoch is a fencing token: a snapshot
 * that began in an earlier epoch, perhaps on a former leader, can no longer be committed. Catalog shard only.
 *
 * @param historyId the history id to adopt if the shard has none yet
 */
public record BeginStoreEpochCommand(long historyId) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.BEGIN_STORE_EPOCH;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(historyId);
    }

    public static BeginStoreEpochCommand unpack(Unpacker in) {
        return new BeginStoreEpochCommand(in.nextLong());
    }
}
