package io.mq.ejb.startup;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Sets the level of mq's loggers. */
final class LogLevel {

    /** A strong reference. The log manager holds loggers weakly, so the level would otherwise be lost at a GC. */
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
