package io.mq.server.boot;

import java.io.PrintStream;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Suppresses harmless messages from Payara and libraries during a clean shutdown, which would look like errors. */
final class ShutdownNoise {

    /** The prefix of a debug line that Payara prints to standard output. */
    private static final String DEBUGGING = "JdbcRuntimeExtension,";

    /** The logger to which the application's class loader reports every file that a library left open. */
    private static final String CLASS_LOADER = "javax.enterprise.system.util";

    /** The logger of Payara's shutdown hook, which installs its own handler for all levels. */
    private static final String SHUTDOWN_HOOK = "PayaraMicro";

    private ShutdownNoise() {}

    static void beforeTheApplicationStops() {
        silence(CLASS_LOADER);
        System.setOut(new PrintStream(System.out, true) {
            @Override
            public void println(String line) {
                if (line == null || !line.startsWith(DEBUGGING)) {
                    super.println(line);
                }
            }
        });
    }

    /**
     * Turns logging off. Some library threads outlive the application by a few seconds, and would log errors when they
     * can no longer load its classes.
     */
    static void afterTheApplicationHasStopped() {
        silence(SHUTDOWN_HOOK);
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            handler.setLevel(Level.OFF);
        }
    }

    /** Silences a logger with a filter, which stays in effect even if Payara changes the logger's level. */
    private static void silence(String logger) {
        Logger.getLogger(logger).setFilter(record -> false);
    }
}
