package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of named per-shard numbers, such as the feature level. */
final class NumberRows extends StateTable<String, Long> {

    NumberRows() {
        super("shard_number", 3);
    }

    @Override
    void write(DataOutput out, String name, Long number) throws IOException {
        out.writeUTF(name);
        out.writeLong(number);
    }

    @Override
    Map.Entry<String, Long> read(DataInput in, int version) throws IOException {
        return Map.entry(in.readUTF(), in.readLong());
    }
}
