package io.mq.core;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Records the log messages of mq and of its libraries. */
public final class LogRecorder extends Handler implements AutoCloseable {

    private final Logger root = Logger.getLogger("");
    private final List<String> texts = new CopyOnWriteArrayList<>();

    private LogRecorder(Level least) {
        setLevel(least);
        root.addHandler(this);
    }

    public static LogRecorder ofWarnings() {
        return new LogRecorder(Level.WARNING);
    }

    /** Returns the messages logged so far, each with its logger name. */
    public List<String> texts() {
        return List.copyOf(texts);
    }

    @Override
    public void publish(LogRecord record) {
        if (isLoggable(record)) {
            texts.add("%s: %s %s"
                    .formatted(
                            record.getLoggerName(), new SimpleFormatter().formatMessage(record), record.getThrown()));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        root.removeHandler(this);
    }
}
