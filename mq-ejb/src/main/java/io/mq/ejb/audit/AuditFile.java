package io.mq.ejb.audit;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.NioDisk;
import io.mq.core.session.Audit;
import io.mq.core.task.DaemonThreads;
import jakarta.json.Json;
import jakarta.json.JsonObjectBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes audit events as JSON lines. A dedicated thread writes, so a slow or full disk delays no call. Events wait in
 * memory until they are written. If too many wait, or the node stops first, they are lost and their number is recorded.
 */
public final class AuditFile implements Audit, Closeable {

    private static final Logger LOG = System.getLogger(AuditFile.class.getName());

    static final int WAITING_MAX = 10_000;

    private static final int READS_MAX = 100;

    private static final long RETRY_SECONDS = 1;

    private static final long STOP_SECONDS = 2;

    /** A line that records one event, or the loss of several. */
    private record Line(Supplier<String> text, long events, boolean isGap) {}

    private final AuditDirectory directory;
    private final Semaphore reads = new Semaphore(READS_MAX);
    private final ScheduledExecutorService writer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("mq-audit"));

    /** Null unless the last write failed. */
    private volatile String problem;

    // The remaining fields are guarded by this.
    private final Queue<Line> waiting = new ArrayDeque<>();
    private boolean isWriteRequested;
    private long lost;

    /** The lost events that no waiting line records yet. */
    private long gap;

    private Instant gapTime = Instant.now();

    /** The events that the files neither contain nor count as missing. */
    private long unwritten;

    private AuditFile(AuditDirectory directory) {
        this.directory = directory;
        this.lost = directory.unwritten();
        this.gap = lost;
        this.unwritten = lost;
    }

    /** @param bytesMax the size limit for all audit files together */
    public static AuditFile open(Path directory, long bytesMax) throws IOException {
        return open(new NioDisk(), directory, bytesMax);
    }

    static AuditFile open(Disk disk, Path directory, long bytesMax) throws IOException {
        AuditFile audit = new AuditFile(new AuditDirectory(disk, directory, bytesMax));
        var _ = audit.writer.scheduleWithFixedDelay(audit::write, 0, RETRY_SECONDS, TimeUnit.SECONDS);
        return audit;
    }

    @Override
    public synchronized void add(Event event) {
        unwritten++;
        if (waiting.size() < WAITING_MAX) {
            endGap();
            waiting.add(new Line(() -> line(event), 1, false));
        } else {
            lost++;
            gap++;
            gapTime = event.time();
        }
        requestWrite();
    }

    private synchronized void endGap() {
        if (gap > 0) {
            JsonObjectBuilder line =
                    Json.createObjectBuilder().add("time", gapTime.toString()).add("missing", gap);
            waiting.add(new Line(line.build()::toString, gap, true));
            gap = 0;
        }
    }

    private synchronized void requestWrite() {
        if (!isWriteRequested && !writer.isShutdown()) {
            isWriteRequested = true;
            writer.execute(this::write);
        }
    }

    /** Reads on the writer thread, so that all earlier events are included and no file is rotated during the read. */
    @Override
    public CompletableFuture<List<Event>> last(int eventsMax) {
        try {
            if (reads.tryAcquire()) {
                return CompletableFuture.supplyAsync(() -> read(eventsMax), writer);
            }
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(BrokerException.shuttingDown("read its audit log after the restart"));
        }
        return CompletableFuture.failedFuture(
                BrokerException.of(Reason.BROKER_BUSY, "too many calls are waiting to read the audit log; retry"));
    }

    private List<Event> read(int eventsMax) {
        reads.release();
        write();
        return AuditTail.read(directory.files(), eventsMax);
    }

    /** Returns a problem for the health report while events cannot be written. */
    public List<String> problems() {
        String current = problem;
        return current == null ? List.of() : List.of(current);
    }

    /** Returns the number of events lost since the start, including those that still waited at the last stop. */
    public synchronized long lost() {
        return lost;
    }

    /** Writes only the lines that wait now, so that a steady flow of events does not hold up reads. */
    private void write() {
        try {
            for (int lines = startWrite(); lines > 0; lines--) {
                writeFirst();
            }
            if (problem != null) {
                LOG.log(Level.INFO, "The audit log is being written again");
                problem = null;
            }
        } catch (IOException | RuntimeException e) {
            String text =
                    "the audit log cannot be written: %s; free space or repair the disk before a restart, because up to %d events wait in memory and further ones are lost"
                            .formatted(e instanceof DiskFullException ? "the disk is full" : e, WAITING_MAX);
            if (problem == null) {
                LOG.log(Level.WARNING, text);
            }
            problem = text;
        }
        try {
            directory.setUnwritten(problem == null ? 0 : unwritten());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Cannot store the number of unwritten audit events", e);
        }
    }

    /** Returns the number of lines to write, including one for the current gap. */
    private synchronized int startWrite() {
        isWriteRequested = false;
        return waiting.size() + (gap > 0 ? 1 : 0);
    }

    private void writeFirst() throws IOException {
        Line line;
        synchronized (this) {
            if (waiting.isEmpty()) {
                endGap();
            }
            line = waiting.element();
        }
        directory.append(line.text().get());
        synchronized (this) {
            waiting.remove();
            unwritten -= line.events();
        }
        if (line.isGap()) {
            LOG.log(
                    Level.WARNING,
                    "{0} events are missing from the audit log, because the disk was full, failing or too slow",
                    line.events());
        }
    }

    private synchronized long unwritten() {
        return unwritten;
    }

    static String line(Event event) {
        JsonObjectBuilder line =
                Json.createObjectBuilder().add("time", event.time().toString());
        add(line, "user", event.user());
        add(line, "address", event.address());
        add(line, "action", event.action());
        add(line, "object", event.object());
        add(line, "outcome", event.outcome().text());
        add(line, "detail", event.detail());
        return line.build().toString();
    }

    private static void add(JsonObjectBuilder line, String name, String value) {
        if (value != null && !value.isEmpty()) {
            line.add(name, value);
        }
    }

    /** Writes the waiting events, if the disk takes them. */
    @Override
    public void close() {
        synchronized (this) {
            requestWrite();
            writer.shutdown();
        }
        try {
            if (!writer.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS) || problem != null) {
                LOG.log(Level.WARNING, "The last {0} audit events were not written before the stop", unwritten());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
