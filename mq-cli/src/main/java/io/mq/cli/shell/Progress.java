package io.mq.cli.shell;

import java.io.PrintStream;

/** One line on a terminal that shows how far a long command is, and is gone afterwards. */
public final class Progress implements AutoCloseable {

    /** A command that is through sooner shows none. */
    private static final long REDRAW_NANOS = 200_000_000;

    private static final int BAR_COLUMNS = 30;
    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintStream terminal;
    private final boolean isSeen;
    private final String verb;
    private long drawnNanos = System.nanoTime();
    private boolean isDrawn;

    /** @param verb what is done to the messages, such as "published" */
    public Progress(Shell shell, String verb) {
        this.terminal = shell.errors();
        this.isSeen = shell.isErrorTerminal();
        this.verb = verb;
    }

    /** @param total in the unit of {@code done}; 0 where it is not known */
    public void show(long messages, long done, long total) {
        if (!isSeen || System.nanoTime() - drawnNanos < REDRAW_NANOS) {
            return;
        }
        drawnNanos = System.nanoTime();
        isDrawn = true;
        terminal.print(CLEAR_LINE + (total > 0 ? bar(Math.min(1, (double) done / total)) : "")
                + Units.count(messages, "message") + " " + verb);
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
