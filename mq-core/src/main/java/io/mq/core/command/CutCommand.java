package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Marks the position in a shard's log at which a snapshot of several shards is taken. Returns false and does nothing if
 * the shard has already passed a cut of this or a later {@linkplain BeginStoreEpochCommand epoch}.
 */
public record CutCommand(long epoch) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.CUT;
    }

    @Override
    public void pack(Packer out) {
        out.add(epoch);
    }

    static CutCommand unpack(Unpacker in) {
        return new CutCommand(in.nextLong());
    }
}
