package io.mq.bench.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Finds a way to start a process at the lowest CPU priority, so that it runs only when a core is otherwise idle. */
public final class LowestPriority {

    /**
     * The command prefixes that lower a process's priority, best first. With {@code chrt --idle}, the process gives way
     * to every other thread. With {@code nice}, it still gets a small share of a busy CPU.
     */
    private static final List<List<String>> LAUNCHERS =
            List.of(List.of("chrt", "--idle", "0"), List.of("nice", "-n", "19"));

    private LowestPriority() {}

    /**
     * Returns the command prefix that gives the lowest priority available on this host, or an empty list if none works.
     */
    public static List<String> launcher() throws IOException {
        for (List<String> launcher : LAUNCHERS) {
            if (works(launcher)) {
                return launcher;
            }
        }
        return List.of();
    }

    private static boolean works(List<String> launcher) throws IOException {
        Process trial;
        try {
            trial = new ProcessBuilder(
                            Stream.concat(launcher.stream(), Stream.of("true")).toList())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException notThere) {
            return false;
        }
        try {
            return trial.waitFor() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while starting a process", e);
        }
    }
}
