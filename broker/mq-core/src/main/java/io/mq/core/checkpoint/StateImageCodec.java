package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.state.StateTables;
import io.mq.core.state.legacy.NumberRows;
import io.mq.core.state.legacy.OldImages;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Encodes a shard's state for a snapshot, which goes to another node or to the object store.
 *
 * <p>The header holds the format version (4 bytes), the term and index of the last command (8 bytes each), the next topic
 * id and the number of tables (4 bytes each). Each table that has rows follows, as its name, its row count and its rows.
 * So a new table needs no new version: it has rows only at a feature level that all nodes support.
 *
 * <p>Until the shard has the newest feature level, the encoder writes the previous release's version instead.
 */
public final class StateImageCodec {

    private static final int VERSION = 17;

    private StateImageCodec() {}

    public static void encode(StateImage image, DataOutput out) throws IOException {
        boolean isForPreviousRelease = NumberRows.isForPreviousRelease(image);
        out.writeInt(isForPreviousRelease ? OldImages.VERSION : VERSION);
        out.writeLong(image.applied().term());
        out.writeLong(image.applied().index());
        out.writeInt(image.nextTopicId());
        if (isForPreviousRelease) {
            OldImages.writeTables(image, out);
            return;
        }
        out.writeInt(image.tables().size());
        for (StateTable<?, ?> table : StateTables.ALL) {
            if (image.tables().containsKey(table)) {
                out.writeUTF(table.name());
                table.write(image, out);
            }
        }
    }

    /**
     * Decodes a state image of any release.
     *
     * @throws IOException if the image is invalid, or too new for this version of mq
     */
    public static StateImage decode(DataInput in) throws IOException {
        int version = in.readInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("the state has version %d, but this node reads versions up to %d; upgrade this node"
                    .formatted(version, VERSION));
        }
        StateImage image = new StateImage(new LogPosition(in.readLong(), in.readLong()), in.readInt());
        if (version <= OldImages.VERSION) {
            return OldImages.readTables(image, in, version);
        }
        for (int rest = in.readInt(); rest > 0; rest--) {
            image = tableNamed(in.readUTF())
                    .read(image, in, column -> column.type().read(in));
        }
        return image;
    }

    private static StateTable<?, ?> tableNamed(String name) throws IOException {
        return StateTables.ALL.stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IOException("the state has the table '%s', which this node does not know; upgrade this node"
                                .formatted(name)));
    }
}
