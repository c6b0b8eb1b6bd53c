package io.mq.core.broker.tier;

import io.mq.core.backup.Progress;
import io.mq.core.broker.repair.CopySearch;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Place;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.task.Action;
import io.mq.core.task.BackgroundTask;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Runs tiered storage on a node. Everything that calls the object store has its own threads, so a slow store delays
 * nothing else. A node without a store starts no threads. Thread-safe.
 */
public final class Tiering implements Closeable, CopySearch {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration IDLE_THREAD_TIMEOUT = Duration.ofMinutes(1);

    /** Room for the data that a fast publisher writes while an eviction waits for its checkpoint. */
    private static final long EVICTION_MARGIN_BYTES = 512 << 20;

    /** The disk space that a checkpoint needs, which the cache must never take. */
    private static final long CHECKPOINT_BYTES = 32 << 20;

    /**
     * @param freeBytesMin the free disk space below which publishing stops
     * @param checkInterval how often the store's listing is compared with the state
     */
    public record Config(
            Path cacheDirectory, long cacheBytes, long freeBytesMin, Keyring keyring, Duration checkInterval) {

        /** The cache shrinks before publishing stops, but only after local copies have been evicted. */
        SegmentCache.Capacity cacheCapacity() {
            return new SegmentCache.Capacity(
                    cacheBytes,
                    freeBytesMin + Math.min(freeBytesMin, EVICTION_MARGIN_BYTES) / 4,
                    Math.min(CHECKPOINT_BYTES, freeBytesMin / 4));
        }
    }

    /** The object store, and the checks of it that tiered storage shares with snapshots. */
    public record CheckedStore(ObjectStore objects, TierAudit audit, TierRepair repair, StoreWriters writers) {}

    private record Connected(TierStore store, CheckedStore checked, SegmentCache cache, SegmentEvictor evictor) {}

    private interface LongAction {
        void run(Progress progress) throws IOException;
    }

    private final Config config;
    private final Shards shards;
    private final BrokerPlatform platform;
    private final List<ExecutorService> threads = new CopyOnWriteArrayList<>();
    private final List<BackgroundTask> tasks = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor cacheThread = scheduler("mq-tier-cache");
    private final ScheduledExecutorService auditThread = scheduler("mq-tier-audit");
    private final Optional<Connected> connected;

    /** Used only by the audit thread. */
    private long nextCheckNanos;

    private Tiering(Config config, Shards shards, BrokerPlatform platform, Optional<ObjectStore> store) {
        this.config = config;
        this.shards = shards;
        this.platform = platform;
        this.nextCheckNanos = platform.nanoClock().getAsLong();
        this.connected = store.map(this::connect);
    }

    /** Empties the cache and attaches it to the logs. Does not contact the store. */
    public static Tiering open(Config config, Shards shards, BrokerPlatform platform, Optional<ObjectStore> store)
            throws IOException {
        platform.disk().deleteTree(config.cacheDirectory);
        return new Tiering(config, shards, platform, store);
    }

    private Connected connect(ObjectStore objects) {
        TierStore store = new TierStore(objects, shards.catalog().state().store()::historyId, platform.nanoClock());
        StoreWriters writers = new StoreWriters(objects, shards);
        TierAudit audit = new TierAudit(shards, store, writers);
        shards.deletions().holdStoreWhile(writers::conflict);
        TierRepair repair = new TierRepair(shards, store, audit, writers, config, platform);
        SegmentCache cache = new SegmentCache(
                platform.disk(),
                config.cacheDirectory,
                config.cacheCapacity(),
                audit::download,
                cacheThread,
                pool("mq-tier-download", SegmentCache.DOWNLOADS_MAX));
        shards.all().forEach(shard -> shard.state().logs().readTieredThrough(cache));
        SegmentEvictor evictor = new SegmentEvictor(shards, store, audit, platform.clock());
        for (Shard shard : shards.all()) {
            shard.data().setEarlyEviction((rows, isNeeded) -> {
                // The periodic check, which would find another writer, waits until this node has caught up.
                writers.readMarkers();
                evictor.evictEarly(shard, rows, isNeeded);
            });
        }
        return new Connected(store, new CheckedStore(objects, audit, repair, writers), cache, evictor);
    }

    public Optional<CheckedStore> store() {
        return connected.map(Connected::checked);
    }

    /**
     * Starts the periodic tasks.
     *
     * @param maintenance runs the checks that do not call the store
     * @param onDamage called for a local segment that turns out to be corrupt
     */
    public void start(ScheduledExecutorService maintenance, DiskSpace diskSpace, Consumer<IOException> onDamage) {
        if (connected.isEmpty()) {
            addTask("tiered storage is not available")
                    .repeatScan(
                            maintenance, Duration.ofSeconds(1), shards.state()::partitionCount, this::requireUnused);
            return;
        }
        Connected parts = connected.get();
        shards.tasks().repeat(cacheThread, "cleanup of the segment cache", SegmentCache.TICK, parts.cache::tick);
        ExecutorService uploads = pool("mq-tier-upload", SegmentUploader.UPLOADS_MAX);
        BackgroundTask uploading = addTask("tiered storage cannot upload, so the disk fills up");
        SegmentUploader uploader = new SegmentUploader(
                shards,
                parts.store,
                parts.checked.audit,
                platform,
                uploads,
                config.keyring.masterKeyId().isPresent(),
                onDamage,
                uploading);
        LongSupplier missingBytes = () -> config.freeBytesMin + EVICTION_MARGIN_BYTES - diskSpace.usableBytes();
        uploading.repeatWithBackoff(scheduler("mq-tier-uploader"), INTERVAL, uploader::uploadAll);
        repeatLong(
                scheduler("mq-tier-evictor"),
                "tiered storage cannot free local copies",
                progress -> parts.evictor.evictDue(missingBytes.getAsLong(), progress));
        repeat(maintenance, "tiered storage is stuck", parts.store::requireResponsive);
        addTask("tiered storage cannot download").repeat(maintenance, INTERVAL, parts.checked.audit::requireNoSuspects);
        repeat(auditThread, "tiered storage failed its check", () -> checkIfDue(parts));
        repeatLong(auditThread, "tiered storage cannot repair objects", parts.checked.repair::repairDue);
    }

    @Override
    public CompletableFuture<Void> searchAgain(Collection<Place> records) {
        return store().map(checked -> checked.repair.searchAgain(records, auditThread))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private void checkIfDue(Connected parts) throws IOException {
        long now = platform.nanoClock().getAsLong();
        if (now - nextCheckNanos >= 0
                && parts.store.hasHistory()
                && (sum(shards.all(), LogTier::count) > 0
                        || parts.checked.writers.conflict().isPresent())) {
            parts.checked.audit.checkListing();
            nextCheckNanos = now + config.checkInterval.toNanos();
        }
    }

    private void requireUnused() throws IOException {
        if (sum(shards.all(), LogTier::bytes) > 0) {
            throw new IOException("older messages are in an object store; set mq.store.url and restart this node");
        }
        List<TieredLog> wanted = TieredLog.all(shards);
        if (!wanted.isEmpty()) {
            throw new IOException(
                    "topic '%s' has a local retention; remove it, or set mq.store.url and restart this node"
                            .formatted(wanted.get(0).topic().name()));
        }
    }

    private BackgroundTask addTask(String consequence) {
        BackgroundTask task = shards.tasks().add(consequence);
        tasks.add(task);
        return task;
    }

    private void repeat(ScheduledExecutorService scheduler, String consequence, Action work) {
        addTask(consequence).repeatWithBackoff(scheduler, INTERVAL, work);
    }

    /** Repeats work that transfers many objects. It counts as stuck only without progress, and ends at shutdown. */
    private void repeatLong(ScheduledExecutorService scheduler, String consequence, LongAction work) {
        BackgroundTask task = addTask(consequence);
        Progress progress = new Progress() {
            @Override
            public void advance(long bytes) {
                task.progressed();
                if (scheduler.isShutdown()) {
                    throw BrokerException.shuttingDown("the work continues after the restart");
                }
            }
        };
        task.repeatWithBackoff(scheduler, INTERVAL, () -> work.run(progress));
    }

    private ScheduledThreadPoolExecutor scheduler(String name) {
        // Discard rejected tasks, because a download that finishes after shutdown still submits one.
        var scheduler =
                new ScheduledThreadPoolExecutor(1, BrokerThreads.named(name), new ThreadPoolExecutor.DiscardPolicy());
        threads.add(scheduler);
        return scheduler;
    }

    /** Creates a pool with an unbounded queue. The caller must limit the number of tasks. */
    private ExecutorService pool(String name, int size) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                size,
                size,
                IDLE_THREAD_TIMEOUT.toSeconds(),
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                BrokerThreads.named(name));
        pool.allowCoreThreadTimeOut(true);
        threads.add(pool);
        return pool;
    }

    /** Returns the current problems. They affect neither readiness nor leadership. */
    public List<String> problems() {
        return tasks.stream().flatMap(task -> task.problem().stream()).toList();
    }

    public TierStatus status() {
        List<Shard> encrypting = shards.all().stream()
                .filter(shard -> shard.state().keys().masterKeyId().isPresent())
                .toList();
        return new TierStatus(
                sum(shards.all(), LogTier::bytes),
                sum(encrypting, LogTier::plainBytes),
                TieredLog.all(shards).stream()
                        .flatMap(log -> log.tier().pending().stream())
                        .mapToLong(LogTier.Pending::bytes)
                        .sum(),
                connected.map(parts -> parts.cache.bytes()).orElse(0L),
                connected.map(parts -> parts.cache.waitingCount()).orElse(0),
                connected.map(parts -> parts.store.uploadedBytes()).orElse(0L),
                connected.map(parts -> parts.store.downloadedBytes()).orElse(0L),
                connected.map(parts -> parts.checked.audit.lostCount()).orElse(0),
                !problems().isEmpty());
    }

    private static long sum(List<Shard> some, ToLongFunction<LogTier> value) {
        return some.stream()
                .flatMap(shard -> shard.state().logs().all().stream())
                .map(SegmentLog::tier)
                .mapToLong(value)
                .sum();
    }

    /** Stops the tasks, without waiting for calls to the store. */
    @Override
    public void close() throws IOException {
        threads.forEach(ExecutorService::shutdown);
        if (connected.isPresent()) {
            connected.get().cache.close();
        }
    }
}
