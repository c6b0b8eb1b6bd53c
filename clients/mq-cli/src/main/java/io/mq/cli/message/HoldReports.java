package io.mq.cli.message;

import io.mq.client.QueueWorker;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Shows why a group holds its messages back. The client logs that, but its log is otherwise silenced. Thread-safe. */
final class HoldReports extends Handler {

    /** Its records have two parameters: the group and the reason. */
    private static final Logger HOLDS = Logger.getLogger(QueueWorker.class.getName() + ".holds");

    private final String group;
    private final Consumer<String> statusOutput;

    HoldReports(String group, Consumer<String> statusOutput) {
        this.group = group;
        this.statusOutput = statusOutput;
    }

    void start() {
        HOLDS.setLevel(Level.WARNING);
        HOLDS.setUseParentHandlers(false);
        HOLDS.addHandler(this);
    }

    @Override
    public void publish(LogRecord hold) {
        if (group.equals(hold.getParameters()[0])) {
            statusOutput.accept("mq: waiting: " + hold.getParameters()[1]);
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        HOLDS.removeHandler(this);
    }
}
