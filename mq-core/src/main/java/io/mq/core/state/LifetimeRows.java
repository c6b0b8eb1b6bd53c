package io.mq.core.state;

import io.mq.core.message.Lifetime;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The lifetimes of those topics that set one, by id. */
final class LifetimeRows extends StateTable<Integer, Lifetime> {
    LifetimeRows() {
        super("topic_lifetime", 7);
    }

    @Override
    void write(DataOutput out, Integer topicId, Lifetime lifetime) throws IOException {
        out.writeInt(topicId);
        writeBytes(out, lifetime.toBytes());
    }

    @Override
    Map.Entry<Integer, Lifetime> read(DataInput in, int version) throws IOException {
        return Map.entry(in.readInt(), Lifetime.fromBytes(readBytes(in)));
    }
}
