package io.mq.core.command.store;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Records that a snapshot has been uploaded completely. Returns false and does nothing if a later
 * {@linkplain BeginStoreEpochCommand epoch} has begun. Catalog shard only.
 *
 * @param timeMillis the time at which the snapshot began
 */
public record CommitSnapshotCommand(long epoch, long number, long timeMillis) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.COMMIT_SNAPSHOT;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(epoch).add(number).add(timeMillis);
    }

    public static CommitSnapshotCommand unpack(Unpacker in) {
        return new CommitSnapshotCommand(in.nextLong(), in.nextLong(), in.nextLong());
    }
}
