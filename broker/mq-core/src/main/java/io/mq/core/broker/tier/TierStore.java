package io.mq.core.broker.tier;

import io.mq.core.backup.SavedCopy;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.task.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The tiered segments of this cluster's history in the object store. Thread-safe; calls block on the store. */
final class TierStore {

    /** Even a slow link transfers a segment in this time. */
    private static final Duration CALL_TIME_MAX = Duration.ofMinutes(5);

    private final ObjectStore store;
    private final LongSupplier historyId;
    private final LongSupplier nanoClock;
    private final Map<Thread, Long> callStartNanos = new ConcurrentHashMap<>();
    private final LongAdder uploadedBytes = new LongAdder();
    private final LongAdder downloadedBytes = new LongAdder();

    TierStore(ObjectStore store, LongSupplier historyId, LongSupplier nanoClock) {
        this.store = store;
        this.historyId = historyId;
        this.nanoClock = nanoClock;
    }

    boolean hasHistory() {
        return historyId.getAsLong() != 0;
    }

    private History history() throws ObjectStoreException {
        long id = historyId.getAsLong();
        if (id == 0) {
            throw new ObjectStoreException("this node does not know its history id yet; retry when it has caught up");
        }
        return new History(id);
    }

    void upload(TieredSegment segment, DiskFile file) throws IOException {
        upload(segment, () -> new DiskFileInput(file, 0, segment.bytes()));
    }

    void upload(TieredSegment segment, ObjectStore.Content content) throws IOException {
        call(() -> TierObjects.of(segment).upload(store, history(), content));
        uploadedBytes.add(segment.bytes());
    }

    void download(TieredSegment segment, SegmentCache.Target target) throws IOException {
        call(() -> TierObjects.of(segment).download(store, history(), target::write));
        downloadedBytes.add(segment.bytes());
    }

    /** Reads a segment's whole object, and throws unless its size and checksum are right. */
    void verify(TieredSegment segment) throws IOException {
        call(() -> TierObjects.of(segment).download(store, history(), (bytes, position) -> {}));
    }

    /** Returns the copies that snapshots have of some segments. */
    List<SavedCopy> findSavedCopies(Collection<TieredSegment> segments) throws IOException {
        return SavedCopy.find(
                store, history(), segments.stream().map(TierObjects::of).toList());
    }

    /** Visits the objects without collecting them, because a listing can be large. */
    void list(Consumer<TieredSegment> visitor) throws IOException {
        History history = history();
        int nameStart = history.key("").length();
        call(() -> store.list(
                history.key(TieredSegment.PREFIX),
                (key, bytes) ->
                        TieredSegment.parse(key.substring(nameStart), bytes).ifPresent(visitor)));
    }

    private void call(Action call) throws IOException {
        callStartNanos.put(Thread.currentThread(), nanoClock.getAsLong());
        try {
            call.run();
        } finally {
            callStartNanos.remove(Thread.currentThread());
        }
    }

    /** Throws while a call hangs. A network file system may never report an error itself. Does not block. */
    void requireResponsive() throws IOException {
        long now = nanoClock.getAsLong();
        if (callStartNanos.values().stream().anyMatch(start -> now - start > CALL_TIME_MAX.toNanos())) {
            throw new IOException("a call to %s has taken over %d minutes; check the store and the network"
                    .formatted(store.url(), CALL_TIME_MAX.toMinutes()));
        }
    }

    CorruptObjectException notListed(TieredSegment segment) throws IOException {
        return new CorruptObjectException(
                store, history().key(segment.objectName()), "it is missing or has the wrong size");
    }

    long uploadedBytes() {
        return uploadedBytes.sum();
    }

    long downloadedBytes() {
        return downloadedBytes.sum();
    }
}
