package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.time.Duration;

/**
 * Marks the position in a shard's log at which a snapshot of several shards is taken. Returns false and does nothing if
 * the shard has already passed a cut of this or a later {@linkplain BeginStoreEpochCommand epoch}.
 *
 * @param pauseMax how long a replica waits here for the other shards of its node
 */
public record CutCommand(long epoch, Duration pauseMax) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.CUT;
    }

    @Override
    public void pack(Packer out) {
        out.add(epoch).add(pauseMax);
    }

    static CutCommand unpack(Unpacker in) {
        return new CutCommand(in.nextLong(), in.nextDuration());
    }
}
