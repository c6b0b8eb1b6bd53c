package io.mq.server;

import java.io.PrintStream;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/** What the application server and libraries print at a stop in good order, and what would look like a fault. */
final class StopChatter {

    /** How a line of debugging begins that the application server writes to the standard output. */
    private static final String DEBUGGING = "JdbcRuntimeExtension,";

    /** The application's class loader tells this logger of each file that a library has left open. */
    private static final String CLASS_LOADER = "javax.enterprise.system.util";

    /** The application server's shutdown hook gives this logger a handler of its own, for all levels. */
    private static final String SHUTDOWN_HOOK = "PayaraMicro";

    private StopChatter() {}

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

    /** The threads of libraries linger for seconds, and fail where they need a class that is not loaded yet. */
    static void afterTheApplicationHasStopped() {
        silence(SHUTDOWN_HOOK);
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            handler.setLevel(Level.OFF);
        }
    }

    /** A filter stays, whatever level the logger is given. */
    private static void silence(String logger) {
        Logger.getLogger(logger).setFilter(record -> false);
    }
}
