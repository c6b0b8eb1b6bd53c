package io.mq.bench.peers;

import io.mq.bench.peers.workload.Measure;
import io.mq.bench.peers.workload.Workload;
import java.util.List;

/** Shows the current step on a terminal status line, and prints each result as it arrives. */
final class Progress {

    /** Whether standard error is a terminal. The {@code ./mq} launcher detects this and sets the property. */
    private static final boolean IS_TERMINAL = Boolean.getBoolean("mq.bench.terminal");

    private final boolean isJsonWanted;

    Progress(boolean isJsonWanted) {
        this.isJsonWanted = isJsonWanted;
    }

    void show(String text) {
        if (IS_TERMINAL) {
            System.err.print("\r\033[K" + text + " …");
        }
    }

    void clear() {
        if (IS_TERMINAL) {
            System.err.print("\r\033[K");
        }
    }

    /**
     * Prints the intermediate results of one workload in one run. Does nothing in JSON mode, which prints only the
     * final results.
     */
    void measured(String title, Workload workload, List<Double> results) {
        if (isJsonWanted) {
            return;
        }
        clear();
        Measure measure = workload.measure();
        StringBuilder line = new StringBuilder("%-26s %-14s".formatted(title, workload.label()));
        for (int i = 0; i < results.size(); i++) {
            String name = measure.statisticNames().get(i);
            line.append(name.isEmpty() ? "" : " " + name).append(' ').append(measure.format(results.get(i)));
        }
        System.out.println(line.append(' ').append(measure.unit()));
    }
}
