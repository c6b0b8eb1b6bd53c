package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.TieredSegment;
import io.mq.core.message.Unpacker;

/**
 * Records that a segment is in the object store. Returns false and does nothing unless it is the log's oldest segment
 * that is not tiered yet. A plaintext segment is also refused once the shard uses encryption.
 */
public record AddTieredSegmentCommand(TieredSegment segment) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.ADD_TIERED_SEGMENT;
    }

    @Override
    public void pack(Packer out) {
        segment.pack(out);
    }

    static AddTieredSegmentCommand unpack(Unpacker in) {
        return new AddTieredSegmentCommand(TieredSegment.unpack(in));
    }
}
