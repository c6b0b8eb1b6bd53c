package io.mq.core.storage.segment;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An LRU cache of open files, which bounds the number of file descriptors for any number of partitions. A modified file
 * is fsynced before it is evicted, because a write-back error could go unreported once the descriptor is closed.
 *
 * <p>Thread-safe. Files in use are never evicted, so the cache can exceed its limit by the number of such files.
 */
public final class OpenFiles implements Closeable {

    private static final int FEW_POSITIONS_BYTES = 64 << 10;

    private final Disk disk;
    private final int openMax;

    /** The open files, least recently used first. Guarded by {@code this}. */
    private final LinkedHashMap<Path, Lease> open = new LinkedHashMap<>(16, 0.75f, true);

    /** The evicted files whose fsync may not have ended yet. */
    private final Set<Lease> evicting = ConcurrentHashMap.newKeySet();

    private final BatchPositions positions;

    private volatile IOException failedForce;

    public OpenFiles(Disk disk, int openMax) {
        this(disk, openMax, FEW_POSITIONS_BYTES);
    }

    /** @param positionsBytesMax the heap for the {@link BatchPositions} of the segments among the files */
    public OpenFiles(Disk disk, int openMax, long positionsBytesMax) {
        this.positions = new BatchPositions(positionsBytesMax);
        this.disk = disk;
        this.openMax = openMax;
    }

    public Disk disk() {
        return disk;
    }

    BatchPositions positions() {
        return positions;
    }

    /**
     * Throws if an fsync of any file has ever failed, on any thread. The operating system reports a lost write only
     * once, so a later fsync of the same file can succeed even though the data is lost.
     */
    public void requireNoFailedForce() throws IOException {
        if (failedForce != null) {
            throw new IOException("an earlier fsync failed, stored data may be lost; restart to verify", failedForce);
        }
    }

    /** A reference-counted handle to an open file. {@link #close} releases one reference. */
    public final class Lease implements Closeable {

        private final Path path;
        private final DiskFile file;

        /** The reference count. Guarded by the enclosing {@link OpenFiles}. */
        private int users;

        /**
         * Whether the file was removed from the cache. If so, its last user must close it. Guarded by the enclosing
         * {@link OpenFiles}.
         */
        private boolean isEvicted;

        private volatile boolean isDirty;

        private Lease(Path path, DiskFile file) {
            this.path = path;
            this.file = file;
        }

        public DiskFile file() {
            return file;
        }

        /** Marks the file as needing an fsync before it is evicted. Call this before writing. */
        void markDirty() {
            isDirty = true;
        }

        /** Fsyncs the file. Afterwards, {@link #requireNoFailedForce} reports any write that was lost. */
        void force() throws IOException {
            // If the file was just evicted and reopened, a write error may be reported only for the old descriptor.
            for (Lease evicted : evicting) {
                if (evicted.path.equals(path)) {
                    evicted.forceIfDirty();
                }
            }
            forceDescriptor();
        }

        /**
         * This method is synchronized because the operating system reports a write error to only one
         * of several concurrent fsyncs. The lock ensures that the error is recorded for {@link #requireNoFailedForce}
         * before another thread's fsync can return successfully.
         */
        private synchronized void forceDescriptor() throws IOException {
            // Clear the flag before the fsync, so that a concurrent write marks the file dirty again.
            isDirty = false;
            try {
                file.force();
            } catch (IOException e) {
                failedForce = e;
                throw e;
            }
        }

        /** Also waits for an fsync in progress. */
        private synchronized void forceIfDirty() throws IOException {
            if (isDirty) {
                forceDescriptor();
            }
        }

        @Override
        public void close() throws IOException {
            release(this);
        }

        @Override
        public String toString() {
            return path.toString();
        }
    }

    /** Returns a handle to an existing file. Throws {@link NoSuchFileException} if the file is missing. */
    public Lease acquire(Path path) throws IOException {
        return acquire(path, false);
    }

    public Lease acquireOrCreate(Path path) throws IOException {
        return acquire(path, true);
    }

    private Lease acquire(Path path, boolean mayCreate) throws IOException {
        List<Lease> evicted;
        Lease lease;
        synchronized (this) {
            lease = open.get(path);
            if (lease == null) {
                lease = new Lease(path, mayCreate && !disk.exists(path) ? disk.create(path) : disk.open(path));
                open.put(path, lease);
            }
            lease.users++;
            evicted = evictSurplus();
        }
        close(evicted);
        return lease;
    }

    /**
     * Removes unused files beyond the limit, and returns them for closing. The caller must hold the lock on
     * {@code this}.
     */
    private List<Lease> evictSurplus() {
        if (open.size() <= openMax) {
            return List.of();
        }
        List<Lease> evicted = new ArrayList<>();
        Iterator<Lease> leastRecentFirst = open.values().iterator();
        while (open.size() > openMax && leastRecentFirst.hasNext()) {
            Lease lease = leastRecentFirst.next();
            if (lease.users == 0) {
                leastRecentFirst.remove();
                lease.isEvicted = true;
                evicted.add(lease);
                evicting.add(lease);
            }
        }
        return evicted;
    }

    private void release(Lease lease) throws IOException {
        boolean isLast;
        synchronized (this) {
            lease.users--;
            isLast = lease.isEvicted && lease.users == 0;
        }
        if (isLast) {
            lease.file.close();
        }
    }

    /**
     * Removes a file from the cache before the caller deletes the file. The file is closed once it is no longer in use.
     */
    public void forget(Path path) throws IOException {
        Lease lease;
        boolean isUnused;
        synchronized (this) {
            lease = open.remove(path);
            if (lease == null) {
                return;
            }
            lease.isEvicted = true;
            isUnused = lease.users == 0;
        }
        if (isUnused) {
            lease.file.close();
        }
    }

    private void close(List<Lease> leases) throws IOException {
        for (Lease lease : leases) {
            lease.forceIfDirty();
            evicting.remove(lease);
            lease.file.close();
        }
    }

    @Override
    public void close() throws IOException {
        List<Lease> all;
        synchronized (this) {
            all = List.copyOf(open.values());
            open.clear();
        }
        for (Lease lease : all) {
            lease.file.close();
        }
    }

    /** Returns the number of open files, for metrics and tests. */
    public synchronized int count() {
        return open.size();
    }
}
