package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/**
 * What a checkpoint keeps of one part of the state: rows by key, and how they are written where a state goes to another
 * node. There is one object for each table, and {@link StateTables} has them all.
 */
public abstract class StateTable<K, V> {

    private final String name;
    private final int since;

    StateTable(String name) {
        this(name, 1);
    }

    /** @param since the first version of the {@link StateImageCodec} that has the table */
    StateTable(String name, int since) {
        this.name = name;
        this.since = since;
    }

    final int since() {
        return since;
    }

    /** The first version that has room for a value. */
    int versionFor(V value) {
        return since;
    }

    abstract void write(DataOutput out, K key, V value) throws IOException;

    /** For a table whose rows have another layout in a later version. */
    void write(DataOutput out, K key, V value, int version) throws IOException {
        write(out, key, value);
    }

    /** @param version of the {@link StateImageCodec} that has written the row */
    abstract Map.Entry<K, V> read(DataInput in, int version) throws IOException;

    static void writeBytes(DataOutput out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    @Override
    public String toString() {
        return name;
    }
}
