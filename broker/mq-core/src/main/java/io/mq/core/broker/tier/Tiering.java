package io.mq.core.broker.tier;

import io.mq.core.broker.maintenance.BrokerMaintenance;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.SegmentCache;
import io.mq.core.storage.SegmentLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Runs tiered storage on a node. Everything that calls the object store has its own threads, so a slow store delays
 * nothing else. A node without a store starts no threads. Thread-safe.
 */
public final class Tiering implements Closeable {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration IDLE_THREAD_TIMEOUT = Duration.ofMinutes(1);

    /** Room for the data that a fast publisher writes while an eviction waits for its checkpoint. */
    private static final long EVICTION_MARGIN_BYTES = 512 << 20;

    /** The disk space that a checkpoint needs, which the cache must never take. */
    private static final long CHECKPOINT_BYTES = 32 << 20;

    /**
     * @param freeBytesMin the free disk space below which publishing stops
     * @param hasMasterKey whether this node is configured to encrypt
     */
    public record Config(Path cacheDirectory, long cacheBytes, long freeBytesMin, boolean hasMasterKey) {

        /** The cache shrinks before publishing stops, but only after local copies have been evicted. */
        SegmentCache.Capacity cacheCapacity() {
            return new SegmentCache.Capacity(
                    cacheBytes,
                    freeBytesMin + Math.min(freeBytesMin, EVICTION_MARGIN_BYTES) / 4,
                    Math.min(CHECKPOINT_BYTES, freeBytesMin / 4));
        }
    }

    private record Connected(TierStore store, TierAudit audit, SegmentCache cache) {}

    private final Config config;
    private final Shards shards;
    private final BrokerPlatform platform;
    private final List<ExecutorService> threads = new CopyOnWriteArrayList<>();
    private final List<TierTask> tasks = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor cacheThread = scheduler("mq-tier-cache");
    private final Optional<Connected> connected;

    private Tiering(Config config, Shards shards, BrokerPlatform platform, Optional<ObjectStore> store) {
        this.config = config;
        this.shards = shards;
        this.platform = platform;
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
        TierAudit audit = new TierAudit(shards.state(), store, platform.clock());
        SegmentCache cache = new SegmentCache(
                platform.disk(),
                config.cacheDirectory,
                config.cacheCapacity(),
                audit::download,
                cacheThread,
                pool("mq-tier-download", SegmentCache.DOWNLOADS_MAX));
        shards.all().forEach(shard -> shard.state().logs().readTieredThrough(cache));
        return new Connected(store, audit, cache);
    }

    /**
     * Starts the periodic tasks.
     *
     * @param maintenance runs the checks that do not call the store
     * @param onDamage called for a local segment that turns out to be corrupt
     */
    public void start(ScheduledExecutorService maintenance, DiskSpace diskSpace, Consumer<IOException> onDamage) {
        if (connected.isEmpty()) {
            repeat(maintenance, "tiered storage is not available", this::requireUnused);
            return;
        }
        Connected parts = connected.get();
        BrokerMaintenance.repeat(cacheThread, "cleanup of the segment cache", SegmentCache.TICK, parts.cache::tick);
        ExecutorService uploads = pool("mq-tier-upload", SegmentUploader.UPLOADS_MAX);
        SegmentUploader uploader =
                new SegmentUploader(shards, parts.store, platform.disk(), uploads, config.hasMasterKey, onDamage);
        SegmentEvictor evictor = new SegmentEvictor(
                shards,
                parts.store,
                parts.audit,
                () -> config.freeBytesMin + EVICTION_MARGIN_BYTES - diskSpace.usableBytes(),
                platform.clock());
        repeat(
                scheduler("mq-tier-uploader"),
                "tiered storage cannot upload, so the disk fills up",
                uploader::uploadAll);
        repeat(scheduler("mq-tier-evictor"), "tiered storage cannot free local copies", evictor::evictDue);
        repeat(maintenance, "tiered storage is stuck", parts.store::requireResponsive);
        ScheduledExecutorService auditThread = scheduler("mq-tier-audit");
        repeat(auditThread, "tiered storage failed its check", parts.audit::checkListing);
        repeat(auditThread, "tiered storage cannot download", parts.audit::checkDownloads);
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

    private void repeat(ScheduledExecutorService scheduler, String consequence, BrokerMaintenance.Task work) {
        TierTask task = new TierTask(consequence, work, scheduler::isShutdown);
        tasks.add(task);
        BrokerMaintenance.repeat(
                scheduler, "tiered storage", connected.isPresent() ? INTERVAL : Duration.ofSeconds(1), task::run);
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
                connected.map(parts -> parts.audit.missingObjects()).orElse(0),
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
