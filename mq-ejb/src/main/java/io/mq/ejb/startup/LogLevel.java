package io.mq.ejb.startup;

import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.error.StartupReport;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Sets the level of mq's loggers under the launcher. Another server keeps its own log settings. */
final class LogLevel {

    /**
     * The parent of all mq loggers. The log manager holds loggers only weakly, so without this field a GC could discard
     * the logger and its level.
     */
    private static final Logger MQ = Logger.getLogger("io.mq");

    private LogLevel() {}

    static void set(Configuration configuration) {
        if (!StartupReport.hasLauncher()) {
            if (configuration.isGiven(NodeSettings.LOG_LEVEL)) {
                MQ.warning("mq.log-level applies only to 'mq server'; set the level of io.mq in this server instead");
            }
            return;
        }
        MQ.setLevel(
                switch (configuration.get(NodeSettings.LOG_LEVEL)) {
                    case "error" -> Level.SEVERE;
                    case "warning" -> Level.WARNING;
                    case "debug" -> Level.FINE;
                    default -> Level.INFO;
                });
    }
}
