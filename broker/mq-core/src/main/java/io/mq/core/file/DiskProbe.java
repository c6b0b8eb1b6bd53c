package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures a disk's latency by rewriting and fsyncing one block. Unlike the journal's fsyncs, these are the same on
 * every node, so nodes can compare them, and they show a stall or a recovery on an idle node too.
 *
 * <p>Thread-safe.
 */
public final class DiskProbe implements Closeable {

    private static final Logger LOG = System.getLogger(DiskProbe.class.getName());

    /** A slow fsync is remembered for this many probes, so that a disk must stay fast to count as recovered. */
    static final int WINDOW_PROBES = 20;

    private static final int BLOCK_BYTES = 4096;
    private static final long STOP_SECONDS = 1;

    private final Disk disk;
    private final Path file;
    private final Duration threshold;
    private final LongSupplier nanoClock;

    /** Has two threads, so that one can log while the other hangs. */
    private final ScheduledExecutorService scheduler;

    /** A ring of the latest durations. Guarded by {@code this}, like the next two fields. */
    private final long[] durationNanos = new long[WINDOW_PROBES];

    private int newest;
    private OptionalLong startedNanos = OptionalLong.empty();

    /** Accessed only by the logging task. */
    private boolean isLogged;

    /** @param threshold the latency from which the disk is slow */
    public DiskProbe(Disk disk, Path file, Duration threshold, LongSupplier nanoClock, ThreadFactory threads) {
        this.disk = disk;
        this.file = file;
        this.threshold = threshold;
        this.nanoClock = nanoClock;
        this.scheduler = Executors.newScheduledThreadPool(2, threads);
    }

    /**
     * Probes twice per threshold. If all disks of a cluster stall at once, every node has then measured at least half
     * the threshold when the first one reaches it.
     */
    public void start() {
        long interval = threshold.toNanos() / 2;
        var _ = scheduler.scheduleWithFixedDelay(this::probe, 0, interval, TimeUnit.NANOSECONDS);
        var _ = scheduler.scheduleWithFixedDelay(this::logChange, interval, interval, TimeUnit.NANOSECONDS);
    }

    void probe() {
        started();
        try (DiskFile out = disk.exists(file) ? disk.open(file) : disk.create(file)) {
            out.writeFully(ByteBuffer.allocate(BLOCK_BYTES), 0);
            out.force();
        } catch (IOException e) {
            // The journal and the disk space check report a failed or full disk.
            LOG.log(Level.DEBUG, "Could not probe the disk", e);
        } finally {
            finished();
        }
    }

    private synchronized void started() {
        startedNanos = OptionalLong.of(nanoClock.getAsLong());
    }

    private synchronized void finished() {
        newest = (newest + 1) % WINDOW_PROBES;
        durationNanos[newest] = unfinishedNanos();
        startedNanos = OptionalLong.empty();
    }

    private long unfinishedNanos() {
        return startedNanos.isPresent() ? nanoClock.getAsLong() - startedNanos.getAsLong() : 0;
    }

    /** Never waits for the disk. */
    public synchronized FsyncLatency latency() {
        long current = Math.max(durationNanos[newest], unfinishedNanos());
        long worst = Arrays.stream(durationNanos).reduce(current, Math::max);
        return new FsyncLatency(Duration.ofNanos(current), Duration.ofNanos(worst), threshold);
    }

    private void logChange() {
        FsyncLatency latency = latency();
        if (!isLogged && latency.isSlow()) {
            isLogged = true;
            LOG.log(
                    Level.WARNING,
                    "{0}: {1}",
                    file.getParent(),
                    latency.problem().orElseThrow());
        } else if (isLogged && !latency.wasRecentlySlow()) {
            isLogged = false;
            LOG.log(Level.INFO, "{0}: the disk is fast again", file.getParent());
        }
    }

    /** Stops probing, and waits only briefly for an fsync that may hang. */
    @Override
    public void close() {
        scheduler.shutdown();
        try {
            scheduler.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
