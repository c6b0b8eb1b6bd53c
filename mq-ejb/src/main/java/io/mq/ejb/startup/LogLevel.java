package io.mq.ejb.startup;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Sets the level of mq's loggers. */
final class LogLevel {

    /**
     * The parent of all mq loggers. The log manager holds loggers only weakly, so without this field a GC could discard
     * the logger and its level.
     */
    private static final Logger MQ = Logger.getLogger("io.mq");

    private LogLevel() {}

    /** @param name error, warning, info or debug */
    static void set(String name) {
        MQ.setLevel(
                switch (name) {
                    case "error" -> Level.SEVERE;
                    case "warning" -> Level.WARNING;
                    case "debug" -> Level.FINE;
                    default -> Level.INFO;
                });
    }
}
