package io.mq.core.state;

import io.mq.core.state.ProducerSequences.StoredBatch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The checkpoint table of sequence numbers for each idempotent producer and partition. */
final class ProducerSequenceRows extends StateTable<ProducerSequences.Key, ProducerSequences> {

    ProducerSequenceRows() {
        super("producer_sequence");
    }

    @Override
    void write(DataOutput out, ProducerSequences.Key key, ProducerSequences sequences) throws IOException {
        out.writeLong(key.producerId());
        LogRows.write(out, key.partition());
        out.writeInt(sequences.nextSequence());
        out.writeInt(sequences.recent().size());
        for (StoredBatch batch : sequences.recent()) {
            out.writeInt(batch.baseSequence());
            out.writeInt(batch.count());
            out.writeLong(batch.baseOffset());
        }
    }

    @Override
    Map.Entry<ProducerSequences.Key, ProducerSequences> read(DataInput in, int version) throws IOException {
        ProducerSequences.Key key = new ProducerSequences.Key(in.readLong(), LogRows.readPartition(in));
        int nextSequence = in.readInt();
        List<StoredBatch> recent = new ArrayList<>();
        for (int rest = in.readInt(); rest > 0; rest--) {
            recent.add(new StoredBatch(in.readInt(), in.readInt(), in.readLong()));
        }
        return Map.entry(key, new ProducerSequences(nextSequence, recent));
    }
}
