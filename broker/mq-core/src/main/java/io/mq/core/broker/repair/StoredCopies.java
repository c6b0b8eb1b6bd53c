package io.mq.core.broker.repair;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.file.BulkInput;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.TieredSegment;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.state.store.StoreState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Finds copies of segments in the object store. Uses only the current history and the snapshot from which it was
 * restored, because others may have different messages at the same offsets. Calls block on the store.
 */
final class StoredCopies {

    private final ObjectStore store;
    private final StoreState state;

    StoredCopies(ObjectStore store, StoreState state) {
        this.store = store;
        this.state = state;
    }

    SegmentCopy of(TieredSegment segment) {
        return new SegmentCopy(
                "tiered storage",
                segment.baseOffset(),
                () -> store.get(new History(state.historyId()).key(segment.objectName())));
    }

    /** Returns the snapshots that this node's state has committed, newest first. Later ones may be a clone's. */
    List<SnapshotId> snapshots() throws IOException {
        long last = state.lastSnapshot().map(CommitSnapshotCommand::number).orElse(0L);
        if (last == 0) {
            return List.of();
        }
        List<SnapshotId> ids = new SnapshotRepository(store).ids(new History(state.historyId()));
        if (ids.isEmpty()) {
            throw new IOException("the store has none of this node's snapshots; check mq.store.url");
        }
        return ids.stream().filter(id -> id.number() <= last).toList();
    }

    /** Returns the snapshot from which this node was restored, unless it has been pruned. */
    Optional<SnapshotId> findRestored() throws IOException {
        Optional<SnapshotId> id =
                state.origin().map(origin -> new SnapshotId(new History(origin.historyId()), origin.number()));
        return id.isPresent()
                        && new SnapshotRepository(store).ids(id.get().history()).contains(id.get())
                ? id
                : Optional.empty();
    }

    /** Returns a snapshot's segments of the log to which a file belongs. */
    List<Manifest.Segment> segments(SnapshotId id, Path file) throws IOException {
        String prefix = file.getParent().getParent().getFileName() + "/"
                + file.getParent().getFileName() + "/";
        return new SnapshotRepository(store)
                .read(id)
                .segments()
                .filter(segment -> segment.path().startsWith(prefix))
                .toList();
    }

    SegmentCopy of(SnapshotId id, Manifest.Segment segment) {
        return new SegmentCopy(
                "snapshot " + id,
                NumberedFile.numberOf(Path.of(segment.path())),
                () -> new Parts(id.history(), segment.parts().iterator()));
    }

    /** The concatenation of objects. Their checksums are ignored, because a damaged object has sound batches too. */
    private final class Parts extends BulkInput {

        private final History history;
        private final Iterator<StoredObject> rest;
        private InputStream current = InputStream.nullInputStream();

        Parts(History history, Iterator<StoredObject> rest) {
            this.history = history;
            this.rest = rest;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int count = current.read(target, from, length);
            while (count < 0 && rest.hasNext()) {
                current.close();
                current = store.get(history.key(rest.next().name()));
                count = current.read(target, from, length);
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            current.close();
        }
    }
}
