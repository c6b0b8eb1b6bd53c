package io.mq.core.state;

import io.mq.core.command.LogPosition;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Encodes a shard's state for a snapshot that is sent to another node.
 *
 * <p>The header holds the format version (4 bytes), the term and index of the last command (8 bytes each) and the next
 * topic id (4 bytes). The tables follow in the order of {@link StateTables#ALL}, each as a row count and the rows.
 * Tables that are newer than the format version are left out.
 *
 * <p>The encoder uses the oldest format version that can represent the state, so that older nodes can read the
 * snapshot.
 */
public final class StateImageCodec {

    private static final int VERSION = 16;

    /** The oldest format version that is still written. */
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
            if (table.snapshotSince() <= version) {
                encode(image, table, out, version);
            }
        }
    }

    private static <K, V> int versionFor(StateImage image, StateTable<K, V> table) {
        return image.rows(table).values().stream().mapToInt(table::versionFor).reduce(table.snapshotSince(), Math::max);
    }

    private static <K, V> void encode(StateImage image, StateTable<K, V> table, DataOutput out, int version)
            throws IOException {
        Map<K, V> rows = image.rows(table);
        out.writeInt(rows.size());
        for (Map.Entry<K, V> row : rows.entrySet()) {
            table.write(out, row.getKey(), row.getValue(), version);
        }
    }

    /**
     * Decodes a state image.
     *
     * @throws IOException if the format version is invalid, or too new for this version of mq
     */
    public static StateImage decode(DataInput in) throws IOException {
        int version = in.readInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("the state has version %d, but this node reads versions up to %d; upgrade this node"
                    .formatted(version, VERSION));
        }
        StateImage image = new StateImage(new LogPosition(in.readLong(), in.readLong()), in.readInt());
        for (StateTable<?, ?> table : StateTables.ALL) {
            if (table.snapshotSince() <= version) {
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
