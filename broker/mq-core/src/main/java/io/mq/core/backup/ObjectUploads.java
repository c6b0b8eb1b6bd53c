package io.mq.core.backup;

import io.mq.core.deletion.Deletion;
import io.mq.core.deletion.DeletionReason;
import io.mq.core.deletion.Deletions;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Stores the objects of one attempt at a snapshot, and takes over those of earlier attempts. Thread-safe. */
public final class ObjectUploads {

    private final ObjectStore store;
    private final StoreEpoch epoch;
    private final Deletions deletions;
    private final Progress progress;

    /** The sizes of the parts in the store, except for those with known damage. */
    private final Map<String, Long> existing;

    /** The names of the parts that earlier attempts have left, by {@link StoreEpoch#contentOf}. */
    private final Map<String, String> leftovers = new HashMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param isFull whether to ignore what earlier attempts have left
     * @param damaged the objects that must not be reused, although the store may list them
     */
    public ObjectUploads(
            ObjectStore store,
            StoreEpoch epoch,
            boolean isFull,
            Set<StoredObject> damaged,
            Deletions deletions,
            Progress progress)
            throws IOException {
        this.store = store;
        this.epoch = epoch;
        this.deletions = deletions;
        this.progress = progress;
        this.existing = epoch.history().list(store, "backup/");
        damaged.forEach(object -> existing.remove(object.name()));
        existing.keySet().stream()
                .filter(name -> !isFull && epoch.isLeftover(name))
                .forEach(name -> leftovers.put(StoreEpoch.contentOf(name), name));
    }

    boolean exists(StoredObject part) {
        return existing.getOrDefault(part.name(), -1L) == part.bytes();
    }

    /** Downloads a part, and returns whether it is intact. */
    boolean isSound(StoredObject part) throws IOException {
        return SnapshotVerifier.findDamage(store, epoch.history(), part, Progress.NONE)
                .isEmpty();
    }

    /** Stores a range of a file without checking its batches. */
    StoredObject putUnverified(String stem, DiskFile file, long from, long to) throws IOException {
        CRC32C crc = new CRC32C();
        new CheckedInputStream(new DiskFileInput(file, from, to), crc).transferTo(OutputStream.nullOutputStream());
        return put(stem, to - from, (int) crc.getValue(), () -> new DiskFileInput(file, from, to));
    }

    StoredObject put(String stem, long size, int crc, ObjectStore.Content content) throws IOException {
        StoredObject object = epoch.name(stem, size, crc);
        if (tryTakeOver(object)) {
            progress.expect(-size);
            progress.advance(0);
        } else {
            object.upload(store, epoch.history(), content.sentThrough(this::reporting));
        }
        bytes.addAndGet(size);
        count.incrementAndGet();
        return object;
    }

    /** Moves a leftover to its new name, because a former leader may be about to delete the old one. */
    private boolean tryTakeOver(StoredObject object) throws IOException {
        String leftover = leftovers.get(StoreEpoch.contentOf(object.name()));
        if (leftover == null || existing.get(leftover) != object.bytes()) {
            return false;
        }
        String key = epoch.history().key(leftover);
        try {
            store.copy(key, epoch.history().key(object.name()));
        } catch (NoSuchObjectException e) {
            return false;
        }
        deletions.tryRun(Deletion.inStore(DeletionReason.LEFTOVER, "the object " + key), () -> store.delete(key));
        return true;
    }

    private InputStream reporting(InputStream content) {
        return new FilterInputStream(content) {
            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                int read = super.read(target, from, length);
                progress.advance(Math.max(0, read));
                return read;
            }
        };
    }

    long bytes() {
        return bytes.get();
    }

    /** Returns the number of objects that this attempt has stored. */
    public int count() {
        return count.get();
    }
}
