package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of idempotent producers, by id. */
final class ProducerRows extends StateTable<Long, ProducerState> {

    ProducerRows() {
        super("producer");
    }

    @Override
    void write(DataOutput out, Long id, ProducerState producer) throws IOException {
        out.writeLong(id);
        out.writeInt(producer.epoch());
        out.writeLong(producer.lastUsedMillis());
    }

    @Override
    Map.Entry<Long, ProducerState> read(DataInput in, int version) throws IOException {
        long id = in.readLong();
        return Map.entry(id, new ProducerState(id, in.readInt(), in.readLong()));
    }
}
