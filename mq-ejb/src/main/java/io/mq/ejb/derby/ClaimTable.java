package io.mq.ejb.derby;

import io.mq.core.message.Claim;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.state.ConnectionRecords;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores the serialized connection records and claims. */
final class ClaimTable extends CheckpointTable<Long, Claim> {

    private static final int SINCE = 15;

    ClaimTable() {
        super(ConnectionRecords.CLAIMS, SINCE, "claim", List.of("fields"), List.of("id"));
    }

    @Override
    void putValue(Parameters parameters, Claim claim) throws SQLException {
        parameters.add(Packer.pack(claim::pack).array());
    }

    @Override
    void putKey(Parameters parameters, Long id) throws SQLException {
        parameters.add(id.longValue());
    }

    @Override
    Map.Entry<Long, Claim> read(Columns columns) throws SQLException {
        Claim claim = Claim.unpack(new Unpacker(ByteBuffer.wrap(columns.nextBytes())));
        return Map.entry(columns.nextLong(), claim);
    }
}
