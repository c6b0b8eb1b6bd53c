package io.mq.cluster.logging;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.Marker;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Passes a library's messages to {@code java.util.logging}, at levels that suit a server with default log settings. */
@SuppressWarnings("serial") // SLF4J restores a serialized logger by its name.
final class LibraryLogger extends LegacyAbstractLogger {

    private final transient Logger target;

    /** The levels at which the library's messages are logged. {@link Level#OFF} drops them. */
    private Level trace = Level.FINEST;

    private Level debug = Level.FINE;
    private Level info = Level.INFO;
    private Level warn = Level.WARNING;

    LibraryLogger(String name) {
        this.name = name;
        this.target = Logger.getLogger(name);
        if (name.startsWith("org.apache.ratis.")
                || name.startsWith("org.jgroups.")
                || name.startsWith("io.mq.cluster.jgroups.")) {
            // A start prints hundreds of lines. mq logs membership and leader changes itself.
            info = Level.CONFIG;
        }
        if (name.startsWith("org.apache.kafka.")) {
            // Kafka's group coordinator logs every step of every rebalance.
            info = Level.CONFIG;
        }
        if (name.startsWith("org.apache.ratis.grpc.server.")) {
            // Ratis warns about every attempt to reach a replica that is down.
            warn = Level.CONFIG;
        }
        if (name.startsWith("software.amazon.awssdk.") || name.startsWith("org.apache.hc.client5.")) {
            // The debug output contains keys and message content.
            debug = Level.OFF;
            trace = Level.OFF;
        }
    }

    private boolean isEnabled(Level level) {
        return !level.equals(Level.OFF) && target.isLoggable(level);
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(trace);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(debug);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(info);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(warn);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.SEVERE);
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            org.slf4j.event.Level given, Marker marker, String pattern, Object[] arguments, Throwable thrown) {
        Level level = switch (given) {
            case TRACE -> trace;
            case DEBUG -> debug;
            case INFO -> info;
            case WARN -> warn;
            case ERROR -> Level.SEVERE;
        };
        String message = MessageFormatter.basicArrayFormat(pattern, arguments);
        if (level.intValue() >= Level.WARNING.intValue() && RoutineMessages.isRoutine(name, message, thrown)) {
            level = Level.CONFIG;
        }
        target.logp(level, name, null, message, thrown);
    }
}
