package io.mq.core.offline;

import io.mq.core.checkpoint.StateImageCodec;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.state.table.StateImage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a shard's state from a snapshot. */
public final class StoredImages {

    private StoredImages() {}

    public static StateImage read(ObjectStore store, History history, StoredObject image) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(image.bytes()));
        image.download(store, history, (bytes, position) -> content.put(bytes));
        return StateImageCodec.decode(new DataInputStream(new ByteArrayInputStream(content.array())));
    }
}
