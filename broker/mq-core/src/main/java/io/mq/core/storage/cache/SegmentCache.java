package io.mq.core.storage.cache;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.OpenFiles;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A bounded disk cache of tiered segments, shared by all logs of a node. Downloads start in the order of the requests.
 *
 * <p>A full cache first replaces segments that have been read to their end. If all segments are still being read, only
 * the newest one is replaced, after a {@linkplain CacheEntry#hasHadItsTurn minimum time}. Most readers can thus finish
 * their segment, while the others share one cache slot. With more readers than slots, LRU would replace every segment
 * before its next read.
 *
 * <h2>Durability</h2>
 * None. Nothing is fsynced, and the owner deletes the directory at startup.
 *
 * <h2>Threads</h2>
 * Any thread may read, and never waits for the store. No I/O happens under the lock.
 *
 * <h2>Failure</h2>
 * Every failure, including a corrupt cached file, reaches the reader as a retryable {@code STORE_UNAVAILABLE} error and
 * never as data corruption.
 */
public final class SegmentCache implements Closeable {

    /** The interval at which {@link #tick} must be called. */
    public static final Duration TICK = Duration.ofMillis(100);

    /** The number of parallel downloads. A single connection to S3 is several times slower than a disk. */
    public static final int DOWNLOADS_MAX = 4;

    private static final Logger LOG = System.getLogger(SegmentCache.class.getName());

    /** Limits heap use and the time to find a segment to replace when segments are small. */
    private static final int ENTRIES_MAX = 1024;

    /** Limits the heap used by waiting requests to a few megabytes. */
    private static final int WAITING_MAX = 10_000;

    /** Enough for 32 segments that are read at the same time, with their indexes. */
    private static final int OPEN_FILES_MAX = 96;

    /** Unused segments are deleted after five minutes, so that deleted messages do not stay on the disk. */
    private static final int EXPIRY_TICKS = 3000;

    /** Read-ahead pauses for five seconds after a failure, because every read would otherwise repeat it. */
    private static final int READ_AHEAD_PAUSE_TICKS = 50;

    /** Downloads and verifies a segment. */
    @FunctionalInterface
    public interface Source {
        void download(TieredSegment segment, Target target) throws IOException;
    }

    /** Receives downloaded bytes. */
    @FunctionalInterface
    public interface Target {
        void write(ByteBuffer bytes, long position) throws IOException;
    }

    @FunctionalInterface
    public interface Read<T> {
        T from(CacheEntry entry) throws IOException;
    }

    /**
     * The cache's limits. A segment that is alone in the cache is exempt from {@code bytesMax} and
     * {@code freeBytesMin}, so that consumers can make progress.
     *
     * @param freeBytesMin the free disk space that the cache leaves to publishers
     * @param reserveBytes the free disk space that not even a single segment may use
     */
    public record Capacity(long bytesMax, long freeBytesMin, long reserveBytes) {}

    private final Disk disk;
    private final Path directory;
    private final Capacity capacity;
    private final Source source;
    private final Executor scheduler;
    private final Executor downloads;
    private final OpenFiles files;

    /** The segments that are cached or being downloaded, oldest first. Guarded by {@code this}, like all below. */
    private final Map<TieredSegment, CacheEntry> entries = new LinkedHashMap<>();

    /** The segments whose download has not started, oldest first. */
    private final SequencedMap<TieredSegment, CacheEntry> waiting = new LinkedHashMap<>();

    private long now;
    private long readAheadResumesAt;
    private long entriesCreated;
    private volatile boolean isClosed;

    /**
     * @param directory a directory that does not exist yet, in a parent that does
     * @param scheduler a single thread that deletes segments and starts downloads
     */
    public SegmentCache(
            Disk disk, Path directory, Capacity capacity, Source source, Executor scheduler, Executor downloads) {
        this.disk = disk;
        this.directory = directory;
        this.capacity = capacity;
        this.source = source;
        this.scheduler = scheduler;
        this.downloads = downloads;
        this.files = new OpenFiles(disk, OPEN_FILES_MAX);
    }

    /** Reads from a cached segment, or requests it and throws {@link SegmentNotCachedException}. */
    public <T> T use(TieredSegment tiered, Read<T> read) {
        CacheEntry entry = acquire(tiered);
        try {
            return read.from(entry);
        } catch (IOException e) {
            synchronized (this) {
                entry.isBroken = true;
            }
            throw failedRead("the cached copy is unreadable and will be downloaded again: " + e.getMessage());
        } finally {
            release(entry);
        }
    }

    /** Reads from a segment if it is cached and readable. This does not keep the segment in the cache. */
    public <T> Optional<T> peek(TieredSegment tiered, Read<T> read) {
        CacheEntry entry;
        synchronized (this) {
            entry = entries.get(tiered);
            if (isClosed || entry == null || !entry.isLoaded) {
                return Optional.empty();
            }
            entry.users++;
        }
        try {
            return Optional.of(read.from(entry));
        } catch (IOException e) {
            return Optional.empty();
        } finally {
            release(entry);
        }
    }

    private synchronized CacheEntry acquire(TieredSegment tiered) {
        if (isClosed) {
            throw failedRead("the node is shutting down");
        }
        CacheEntry entry = entries.getOrDefault(tiered, waiting.get(tiered));
        if (entry == null) {
            if (waiting.size() >= WAITING_MAX) {
                throw failedRead("%d segments are already waiting for a download; retry later".formatted(WAITING_MAX));
            }
            entry = enqueue(tiered);
        }
        entry.isRequested = true;
        if (!entry.isLoaded) {
            // Pass a copy, so that one reader's timeout does not fail the others.
            throw new SegmentNotCachedException(entry.ready.copy());
        }
        entry.usedAt = now;
        entry.users++;
        return entry;
    }

    private synchronized void release(CacheEntry entry) {
        entry.users--;
    }

    /** Requests a segment in advance, unless that would delay other readers or replace segments that they need. */
    public synchronized void readAhead(TieredSegment tiered) {
        boolean isKnown = entries.containsKey(tiered) || waiting.containsKey(tiered);
        if (!isKnown && !isClosed && now >= readAheadResumesAt && waiting.size() < DOWNLOADS_MAX) {
            enqueue(tiered);
        }
    }

    private CacheEntry enqueue(TieredSegment tiered) {
        Path own = directory.resolve(Long.toString(++entriesCreated));
        CacheEntry entry = new CacheEntry(
                tiered, LogSegment.sealed(files, own, SegmentVersion.original(tiered.baseOffset()), tiered.bytes()));
        waiting.put(tiered, entry);
        scheduler.execute(this::schedule);
        return entry;
    }

    /** Advances the cache's time. Must run on the scheduler's thread. */
    public void tick() {
        synchronized (this) {
            now++;
            if (entries.isEmpty() && waiting.isEmpty()) {
                return;
            }
        }
        schedule();
    }

    private void schedule() {
        while (!isClosed) {
            Optional<Runnable> step = nextStep(freeBytes());
            if (step.isEmpty()) {
                return;
            }
            step.get().run();
        }
    }

    /** Returns the disk space that will be free after the running downloads, or 0 if it cannot be measured. */
    private long freeBytes() {
        long expected;
        synchronized (this) {
            expected = loading()
                    .mapToLong(entry -> entry.tiered.bytes() - entry.downloadedBytes)
                    .sum();
        }
        try {
            return disk.usableBytes(directory.getParent()) - expected;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Makes one scheduling decision, and returns the part of it that must run outside the lock. */
    private synchronized Optional<Runnable> nextStep(long freeBytes) {
        Optional<CacheEntry> useless = leastRecent(entry -> entry.isBroken || now - entry.usedAt >= EXPIRY_TICKS);
        if (useless.isEmpty() && freeBytes < capacity.freeBytesMin) {
            useless = leastRecent(entry -> entry.isSpent(now) || !entry.isRequested)
                    .or(() -> entries.size() > 1 ? newestAfterItsTurn() : Optional.empty());
        }
        if (useless.isPresent()) {
            return useless.map(this::remove);
        }
        if (waiting.isEmpty() || loading().count() >= DOWNLOADS_MAX) {
            return Optional.empty();
        }
        CacheEntry next = waiting.values().stream()
                .filter(entry -> entry.isRequested)
                .findFirst()
                .orElseGet(() -> waiting.firstEntry().getValue());
        return admit(next, freeBytes - next.tiered.bytes());
    }

    private Optional<Runnable> admit(CacheEntry next, long freeBytesAfter) {
        boolean fits = entries.size() < ENTRIES_MAX
                && bytes() + next.tiered.bytes() <= capacity.bytesMax
                && freeBytesAfter >= capacity.freeBytesMin;
        boolean isOnlyReader = entries.isEmpty() && next.isRequested;
        if (fits || (isOnlyReader && freeBytesAfter >= capacity.reserveBytes)) {
            entries.put(next.tiered, waiting.remove(next.tiered));
            next.startedAt = now;
            return Optional.of(() -> downloads.execute(() -> download(next)));
        }
        if (isOnlyReader) {
            waiting.remove(next.tiered);
            return Optional.of(() -> next.ready.completeExceptionally(
                    unavailable("the node's disk has no room for a segment of %d bytes; free some space"
                            .formatted(next.tiered.bytes()))));
        }
        Optional<CacheEntry> replaced = leastRecent(entry -> entry.isSpent(now));
        if (next.isRequested) {
            replaced =
                    replaced.or(() -> leastRecent(entry -> !entry.isRequested)).or(this::newestAfterItsTurn);
        } else if (replaced.isEmpty()) {
            // Only read-ahead is waiting, and there is no room for it.
            waiting.clear();
            readAheadResumesAt = Math.max(readAheadResumesAt, now + 1);
        }
        return replaced.map(this::remove);
    }

    private Stream<CacheEntry> loading() {
        return entries.values().stream().filter(entry -> !entry.isLoaded);
    }

    private Optional<CacheEntry> leastRecent(Predicate<CacheEntry> condition) {
        return entries.values().stream()
                .filter(CacheEntry::isRemovable)
                .filter(condition)
                .min(Comparator.comparingLong(entry -> entry.usedAt));
    }

    private Optional<CacheEntry> newestAfterItsTurn() {
        return entries.values().stream()
                .reduce((older, newer) -> newer)
                .filter(entry -> entry.isRemovable() && entry.hasHadItsTurn(now));
    }

    private Runnable remove(CacheEntry entry) {
        entries.remove(entry.tiered);
        return () -> deleteFiles(entry);
    }

    private void download(CacheEntry entry) {
        try {
            write(entry);
            synchronized (this) {
                entry.isLoaded = true;
                entry.loadedAt = now;
                entry.usedAt = now;
            }
            entry.ready.complete(null);
        } catch (IOException | RuntimeException e) {
            deleteFiles(entry);
            synchronized (this) {
                entries.remove(entry.tiered);
                readAheadResumesAt = now + READ_AHEAD_PAUSE_TICKS;
            }
            entry.ready.completeExceptionally(unavailable(e.getMessage()));
        }
        scheduler.execute(this::schedule);
    }

    private void write(CacheEntry entry) throws IOException {
        Path path = entry.segment().file();
        requireOpen();
        disk.createDirectory(directory);
        disk.createDirectory(path.getParent());
        try (DiskFile file = disk.create(path)) {
            source.download(entry.tiered, (bytes, position) -> {
                requireOpen();
                long end = position + bytes.remaining();
                file.writeFully(bytes, position);
                entry.downloadedBytes = end;
            });
        }
        requireOpen();
        // Scanning the file here keeps that work off the delivery threads.
        entry.segment().buildIndexes();
    }

    /** Throws after {@link #close}, so that a download that is still running stops writing to the data directory. */
    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the node is shutting down");
        }
    }

    private void deleteFiles(CacheEntry entry) {
        if (isClosed) {
            return;
        }
        try {
            entry.segment().delete();
            disk.delete(entry.segment().file().getParent());
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not delete a cached segment; the next start deletes it", e);
        }
    }

    public static SegmentNotCachedException failedRead(String cause) {
        return new SegmentNotCachedException(CompletableFuture.failedFuture(unavailable(cause)));
    }

    private static BrokerException unavailable(String cause) {
        return BrokerException.of(Reason.STORE_UNAVAILABLE, "cannot read messages from tiered storage: " + cause)
                .retryAfter(Duration.ofSeconds(1));
    }

    /** Returns the size of the segments that are cached or being downloaded. */
    public synchronized long bytes() {
        return entries.keySet().stream().mapToLong(TieredSegment::bytes).sum();
    }

    /** Returns the number of segments whose download has not started yet. */
    public synchronized int waitingCount() {
        return waiting.size();
    }

    /** Fails the waiting readers. Does not wait for running downloads. */
    @Override
    public void close() throws IOException {
        List<CacheEntry> unfinished;
        synchronized (this) {
            isClosed = true;
            unfinished = Stream.concat(loading(), waiting.values().stream()).toList();
        }
        unfinished.forEach(entry -> entry.ready.completeExceptionally(unavailable("the node is shutting down")));
        files.close();
    }
}
