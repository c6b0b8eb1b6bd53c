package io.mq.ejb.derby;

import io.mq.core.state.ProducerSequences;
import io.mq.core.state.ProducerSequences.StoredBatch;
import io.mq.core.state.ProducerStates;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Stores each idempotent producer's next sequence number and recent batches per partition. */
final class ProducerSequenceTable extends CheckpointTable<ProducerSequences.Key, ProducerSequences> {

    private static final int BATCH_BYTES = 16;

    ProducerSequenceTable() {
        super(
                ProducerStates.SEQUENCES,
                "producer_sequence",
                List.of("next_sequence", "recent"),
                List.of("producer_id", "topic_id", "partition_no"));
    }

    @Override
    void putValue(Parameters parameters, ProducerSequences sequences) throws SQLException {
        parameters.add(sequences.nextSequence()).add(encode(sequences.recent()));
    }

    @Override
    void putKey(Parameters parameters, ProducerSequences.Key key) throws SQLException {
        parameters.add(key.producerId()).add(key.partition());
    }

    @Override
    Map.Entry<ProducerSequences.Key, ProducerSequences> read(Columns columns) throws SQLException {
        ProducerSequences sequences = new ProducerSequences(columns.nextInt(), decode(columns.nextBytes()));
        return Map.entry(new ProducerSequences.Key(columns.nextLong(), columns.nextPartition()), sequences);
    }

    private static byte[] encode(List<StoredBatch> batches) {
        ByteBuffer bytes = ByteBuffer.allocate(batches.size() * BATCH_BYTES);
        batches.forEach(batch ->
                bytes.putInt(batch.baseSequence()).putInt(batch.count()).putLong(batch.baseOffset()));
        return bytes.array();
    }

    private static List<StoredBatch> decode(byte[] bytes) {
        List<StoredBatch> batches = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            batches.add(new StoredBatch(in.getInt(), in.getInt(), in.getLong()));
        }
        return batches;
    }
}
