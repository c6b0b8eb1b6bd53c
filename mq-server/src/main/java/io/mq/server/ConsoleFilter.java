package io.mq.server;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Filters the console log down to mq's own messages and the warnings and errors of other components. It also drops
 * errors caused by HTTP clients that disconnect mid-request or do not speak HTTP. Log levels cannot achieve this,
 * because the application server overrides the levels of its own loggers.
 */
public final class ConsoleFilter implements Filter {

    private static final String OWN = "io.mq";

    /** The packages that perform socket I/O for HTTP clients. */
    private static final List<String> HTTP_SOCKETS =
            List.of("org.glassfish.grizzly.nio.", "org.glassfish.grizzly.ssl.");

    @Override
    public boolean isLoggable(LogRecord record) {
        String logger = String.valueOf(record.getLoggerName());
        return (logger.startsWith(OWN) || record.getLevel().intValue() >= Level.WARNING.intValue())
                && !isClientDisconnect(record)
                && !isNonHttpInput(record);
    }

    /**
     * Matches the error logged for non-HTTP input, such as each TLS handshake that arrives before the node has enabled
     * TLS.
     */
    private static boolean isNonHttpInput(LogRecord record) {
        return record.getThrown() instanceof IllegalStateException thrown
                && String.valueOf(thrown.getMessage()).startsWith("Unknown protocol");
    }

    private static boolean isClientDisconnect(LogRecord record) {
        Throwable cause = record.getThrown();
        if (cause == null) {
            // The record has no exception, so search its message. The application server embeds some stack traces
            // there.
            return HTTP_SOCKETS.stream()
                    .anyMatch(name -> String.valueOf(record.getMessage()).contains("at " + name));
        }
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof IOException
                && Arrays.stream(cause.getStackTrace())
                        .anyMatch(frame -> HTTP_SOCKETS.stream().anyMatch(frame.getClassName()::startsWith));
    }
}
