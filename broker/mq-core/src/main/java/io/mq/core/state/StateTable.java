package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/**
 * Describes a checkpoint table of keyed rows, and encodes those rows for snapshots. Each table has a single instance,
 * which is listed in {@link StateTables}.
 */
public abstract class StateTable<K, V> {

    private final String name;
    private final int since;

    StateTable(String name) {
        this(name, 1);
    }

    /** @param since the first {@link StateImageCodec} format version that includes this table */
    StateTable(String name, int since) {
        this.name = name;
        this.since = since;
    }

    final int since() {
        return since;
    }

    /** Returns the oldest snapshot format version that can represent a value. */
    int versionFor(V value) {
        return since;
    }

    abstract void write(DataOutput out, K key, V value) throws IOException;

    /** Writes a row in the given format version. Override this if the row layout differs between versions. */
    void write(DataOutput out, K key, V value, int version) throws IOException {
        write(out, key, value);
    }

    /** Reads a row that was written in the given {@link StateImageCodec} format version. */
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
