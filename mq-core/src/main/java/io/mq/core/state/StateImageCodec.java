package io.mq.core.state;

import io.mq.core.command.LogPosition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The state as it goes from one node to another: a version 4, the term 8 and index 8 of the last command, the next topic's
 * id 4, then each of {@link StateTables#ALL} that the version has, with the number of its rows before it. It is written in
 * the oldest version that has room for all there is, so that nodes which know no newer one can read it.
 */
public final class StateImageCodec {

    private static final int VERSION = 8;

    /** The oldest that is written. */
    private static final int VERSION_MIN = 2;

    private StateImageCodec() {}

    public static void encode(StateImage image, DataOutput out) throws IOException {
        int version = VERSION_MIN;
        for (StateTable<?, ?> table : image.tables().keySet()) {
            version = Math.max(version, versionFor(image, table));
        }
        out.writeInt(version);
        out.writeLong(image.applied().term());
        out.writeLong(image.applied().index());
        out.writeInt(image.nextTopicId());
        for (StateTable<?, ?> table : StateTables.ALL) {
            if (table.since() <= version) {
                encode(image, table, out, version);
            }
        }
    }

    private static <K, V> int versionFor(StateImage image, StateTable<K, V> table) {
        return image.rows(table).values().stream().mapToInt(table::versionFor).reduce(table.since(), Math::max);
    }

    private static <K, V> void encode(StateImage image, StateTable<K, V> table, DataOutput out, int version)
            throws IOException {
        Map<K, V> rows = image.rows(table);
        out.writeInt(rows.size());
        for (Map.Entry<K, V> row : rows.entrySet()) {
            table.write(out, row.getKey(), row.getValue(), version);
        }
    }

    /** @throws IOException where a newer mq has written it, or nobody */
    public static StateImage decode(DataInput in) throws IOException {
        int version = in.readInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("the state has version %d, this mq reads versions up to %d; update this node"
                    .formatted(version, VERSION));
        }
        StateImage image = new StateImage(new LogPosition(in.readLong(), in.readLong()), in.readInt());
        for (StateTable<?, ?> table : StateTables.ALL) {
            if (table.since() <= version) {
                image = decode(image, table, in, version);
            }
        }
        return image;
    }

    private static <K, V> StateImage decode(StateImage image, StateTable<K, V> table, DataInput in, int version)
            throws IOException {
        Map<K, V> rows = new HashMap<>();
        for (int rest = in.readInt(); rest > 0; rest--) {
            Map.Entry<K, V> row = table.read(in, version);
            rows.put(row.getKey(), row.getValue());
        }
        return image.with(table, rows);
    }
}
