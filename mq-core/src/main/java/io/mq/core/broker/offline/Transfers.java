package io.mq.core.broker.offline;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Runs transfers in parallel and reports their progress. An instance runs once. */
final class Transfers {

    /** Enough to hide the latency of S3 and of fsync. Each thread holds one buffer and one connection. */
    private static final int THREADS = 8;

    private static final int REPORT_SECONDS = 2;

    @FunctionalInterface
    interface Transfer {
        void run() throws IOException;
    }

    private record Sized(long bytes, Transfer transfer) {}

    private final Queue<Sized> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong doneBytes = new AtomicLong();
    private long totalBytes;

    void add(long bytes, Transfer transfer) {
        waiting.add(new Sized(bytes, transfer));
        totalBytes += bytes;
    }

    /** Returns or throws only when no transfer is running. After a failure, no further transfer begins. */
    void run(String activity, PrintStream progress) throws IOException {
        if (waiting.isEmpty()) {
            return;
        }
        progress.printf("%s %s%n", activity, size(totalBytes));
        CompletableFuture<Void> all = CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(this::work, task -> new Thread(task, "mq-transfer").start()))
                .limit(THREADS)
                .toArray(CompletableFuture[]::new));
        try {
            while (!all.thenApply(done -> true).completeOnTimeout(false, REPORT_SECONDS, TimeUnit.SECONDS).join()) {
                long done = doneBytes.get();
                progress.printf("  %3d%%  %s%n", 100 * done / Math.max(1, totalBytes), size(done));
            }
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private void work() {
        try {
            for (Sized next = waiting.poll(); next != null; next = waiting.poll()) {
                next.transfer.run();
                doneBytes.addAndGet(next.bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            waiting.clear();
        }
    }

    /** Formats a size, such as {@code 1.5 GiB}. */
    static String size(long bytes) {
        int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return unit == 0
                ? bytes + " B"
                : String.format(Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, unit), "KMGTPE".charAt(unit - 1));
    }
}
