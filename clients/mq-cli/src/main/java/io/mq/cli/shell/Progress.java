package io.mq.cli.shell;

import java.io.PrintStream;
import java.util.function.Supplier;

/** A one-line progress indicator on the terminal, which is erased on close. */
public final class Progress implements AutoCloseable {

    /** The minimum interval between redraws. A command that finishes sooner shows no progress. */
    private static final long REDRAW_NANOS = 200_000_000;

    private static final int BAR_COLUMNS = 30;
    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintStream terminal;
    private final boolean isTerminal;
    private final String verb;
    private long drawnNanos = System.nanoTime();
    private boolean isDrawn;

    /** @param verb the word shown after the message count or size, such as "published" */
    public Progress(Shell shell, String verb) {
        this.terminal = shell.errors();
        this.isTerminal = shell.isErrorTerminal();
        this.verb = verb;
    }

    /** @param total the total amount of work in the same unit as {@code done}, or 0 if unknown */
    public void show(long messages, long done, long total) {
        draw(() -> Units.count(messages, "message"), done, total);
    }

    /** @param total 0 if unknown */
    public void showBytes(long done, long total) {
        draw(() -> Units.size(done), done, total);
    }

    private void draw(Supplier<String> amount, long done, long total) {
        if (!isTerminal || System.nanoTime() - drawnNanos < REDRAW_NANOS) {
            return;
        }
        drawnNanos = System.nanoTime();
        isDrawn = true;
        terminal.print(
                CLEAR_LINE + (total > 0 ? bar(Math.min(1, (double) done / total)) : "") + amount.get() + " " + verb);
    }

    private static String bar(double share) {
        int filled = (int) (share * BAR_COLUMNS);
        return "[" + "#".repeat(filled) + " ".repeat(BAR_COLUMNS - filled) + "] " + (int) (share * 100) + " %  ";
    }

    @Override
    public void close() {
        if (isDrawn) {
            terminal.print(CLEAR_LINE);
        }
    }
}
