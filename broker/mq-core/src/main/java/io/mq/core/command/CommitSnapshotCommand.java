package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Records that a snapshot has been uploaded completely. Returns false and does nothing if a later
 * {@linkplain BeginStoreEpochCommand epoch} has begun. Catalog shard only.
 *
 * @param timeMillis the time at which the snapshot began
 */
public record CommitSnapshotCommand(long epoch, long number, long timeMillis) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.COMMIT_SNAPSHOT;
    }

    @Override
    public void pack(Packer out) {
        out.add(epoch).add(number).add(timeMillis);
    }

    static CommitSnapshotCommand unpack(Unpacker in) {
        return new CommitSnapshotCommand(in.nextLong(), in.nextLong(), in.nextLong());
    }
}
