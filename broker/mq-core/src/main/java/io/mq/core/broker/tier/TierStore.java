package io.mq.core.broker.tier;

import io.mq.core.broker.maintenance.BrokerMaintenance;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.message.TieredSegment;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.storage.SegmentCache;
import java.io.IOException;
import java.time.Duration;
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
        call(() -> store.put(
                history().key(segment.objectName()),
                segment.bytes(),
                () -> new DiskFileInput(file, 0, segment.bytes())));
        uploadedBytes.add(segment.bytes());
    }

    void download(TieredSegment segment, SegmentCache.Target target) throws IOException {
        call(() -> TierObjects.of(segment).download(store, history(), target::write));
        downloadedBytes.add(segment.bytes());
    }

    /** Throws unless this node can open a segment's object. */
    void requirePresent(TieredSegment segment) throws IOException {
        call(() -> store.get(history().key(segment.objectName())).close());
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

    private void call(BrokerMaintenance.Task call) throws IOException {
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

    String location(TieredSegment segment) throws IOException {
        return "%s in %s".formatted(history().key(segment.objectName()), store.url());
    }

    long uploadedBytes() {
        return uploadedBytes.sum();
    }

    long downloadedBytes() {
        return downloadedBytes.sum();
    }
}
