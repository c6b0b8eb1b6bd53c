package io.mq.core.state;

import io.mq.core.message.Claim;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** The checkpoint table of connection records and their claims, by id. */
final class ClaimRows extends StateTable<Long, Claim> {

    ClaimRows() {
        super("claim", 11);
    }

    @Override
    void write(DataOutput out, Long id, Claim claim) throws IOException {
        writeBytes(out, Packer.pack(claim::pack).array());
    }

    @Override
    Map.Entry<Long, Claim> read(DataInput in, int version) throws IOException {
        Claim claim = Claim.unpack(new Unpacker(ByteBuffer.wrap(readBytes(in))));
        return Map.entry(claim.id(), claim);
    }
}
