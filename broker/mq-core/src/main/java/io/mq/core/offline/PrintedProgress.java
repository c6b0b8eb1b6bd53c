package io.mq.core.offline;

import io.mq.core.backup.Progress;
import java.time.Duration;
import java.util.Locale;

/** Prints the progress of one step of an offline command, in whole lines that also suit a log file. Thread-safe. */
final class PrintedProgress implements Progress {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    private final OfflineContext context;
    private final String activity;
    private long totalBytes;
    private long doneBytes;
    private long printedAtNanos;

    PrintedProgress(OfflineContext context, String activity) {
        this.context = context;
        this.activity = activity;
    }

    @Override
    public synchronized void expect(long bytes) {
        totalBytes += bytes;
        printedAtNanos = context.platform().nanoClock().getAsLong();
        context.progress().printf("%s: %s%n", activity, size(totalBytes));
    }

    @Override
    public synchronized void advance(long bytes) {
        doneBytes += bytes;
        long now = context.platform().nanoClock().getAsLong();
        if (now - printedAtNanos >= INTERVAL_NANOS) {
            printedAtNanos = now;
            context.progress().printf("  %3d%%  %s%n", 100 * doneBytes / Math.max(1, totalBytes), size(doneBytes));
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
