package io.mq.ejb.audit;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.NioDisk;
import io.mq.core.session.Audit;
import jakarta.json.Json;
import jakarta.json.JsonObjectBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.FileHandler;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.IntStream;

/**
 * Writes audit events as JSON lines to files that are rotated by size. A dedicated thread writes, so a slow disk delays
 * no call. If its queue overflows, events are dropped and their number is recorded.
 */
public final class AuditFile implements Audit, Closeable {

    private static final Logger LOG = System.getLogger(AuditFile.class.getName());

    /** The file name pattern. The newest file is {@code audit.0.jsonl}. */
    private static final String PATTERN = "audit.%g.jsonl";

    private static final int FILES = 10;

    private static final int WAITING_MAX = 10_000;

    private static final long STOP_SECONDS = 2;

    private final Path directory;
    private final FileHandler file;
    private final AtomicLong missing = new AtomicLong();
    private final ThreadPoolExecutor writer;

    private AuditFile(Path directory, FileHandler file) {
        this.directory = directory;
        this.file = file;
        this.writer = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
            Thread thread = new Thread(task, "mq-audit");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** @param bytesMax the size limit for all audit files together */
    public static AuditFile open(Path directory, long bytesMax) throws IOException {
        new NioDisk().createDirectories(directory);
        // Escape percent signs, which are special in a FileHandler pattern.
        String pattern = directory.toString().replace("%", "%%") + "/" + PATTERN;
        FileHandler file = new FileHandler(pattern, Math.max(1, bytesMax / FILES), FILES, true);
        file.setEncoding(StandardCharsets.UTF_8.name());
        file.setFormatter(new Lines());
        return new AuditFile(directory, file);
    }

    @Override
    public void add(Event event) {
        try {
            writer.execute(() -> write(event));
        } catch (RejectedExecutionException e) {
            missing.incrementAndGet();
        }
    }

    /** Reads on the writer thread, so that all earlier events are included and no file is rotated during the read. */
    @Override
    public CompletableFuture<List<Event>> last(int eventsMax) {
        List<Path> files = IntStream.range(0, FILES)
                .mapToObj(age -> directory.resolve(PATTERN.replace("%g", Integer.toString(age))))
                .toList();
        try {
            return CompletableFuture.supplyAsync(() -> AuditTail.read(files, eventsMax), writer);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(BrokerException.of(
                    Reason.BROKER_BUSY, "too many events are waiting to be written to the audit log; retry"));
        }
    }

    private void write(Event event) {
        long lost = missing.getAndSet(0);
        if (lost > 0) {
            LOG.log(
                    Logger.Level.WARNING,
                    "{0} events are missing from the audit log: they arrived faster than they could be written",
                    lost);
            file.publish(new LogRecord(
                    Level.INFO,
                    Json.createObjectBuilder()
                            .add("time", event.time().toString())
                            .add("missing", lost)
                            .build()
                            .toString()));
        }
        file.publish(new LogRecord(Level.INFO, line(event)));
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

    /** Writes the queued events and closes the file. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Logger.Level.WARNING, "The last audit events were not written because the disk is too slow");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        file.close();
    }

    private static final class Lines extends Formatter {

        @Override
        public String format(LogRecord event) {
            return event.getMessage() + "\n";
        }
    }
}
