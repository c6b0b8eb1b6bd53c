package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/** A checkpoint table that maps topic ids to values that are encoded as byte arrays. */
final class TopicBytesRows<V> extends StateTable<Integer, V> {
    private final Function<V, byte[]> toBytes;
    private final Function<byte[], V> fromBytes;

    TopicBytesRows(String name, int since, Function<V, byte[]> toBytes, Function<byte[], V> fromBytes) {
        super(name, since);
        this.toBytes = toBytes;
        this.fromBytes = fromBytes;
    }

    @Override
    void write(DataOutput out, Integer topicId, V value) throws IOException {
        out.writeInt(topicId);
        writeBytes(out, toBytes.apply(value));
    }

    @Override
    Map.Entry<Integer, V> read(DataInput in, int version) throws IOException {
        return Map.entry(in.readInt(), fromBytes.apply(readBytes(in)));
    }
}
