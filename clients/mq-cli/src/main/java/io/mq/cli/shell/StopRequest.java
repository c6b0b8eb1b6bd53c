package io.mq.cli.shell;

import java.io.IOException;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Notifies a command of a stop request: Ctrl-C, SIGTERM or a closed terminal. Thread-safe. */
public final class StopRequest {

    private final CountDownLatch requested = new CountDownLatch(1);
    private final List<Channel> inputs = new CopyOnWriteArrayList<>();
    private volatile boolean isWatched;
    private volatile String stopMessage = "stopped";

    /**
     * Declares that the command checks for stop requests and ends by itself. The shutdown hook then waits for the
     * command to end.
     */
    public void watch() {
        isWatched = true;
    }

    public boolean isWatched() {
        return isWatched;
    }

    /** Registers an input to close on a stop request, which wakes any thread that is blocked reading it. */
    public void closeOnStop(Channel input) {
        inputs.add(input);
    }

    /** Sets the message to print if the process exits mid-command, such as "some messages may be published". */
    public void setOutcomeIfStopped(String state) {
        stopMessage = "stopped; " + state;
    }

    public String stopMessage() {
        return stopMessage;
    }

    public void request() {
        requested.countDown();
        inputs.forEach(StopRequest::wake);
    }

    static void wake(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // Ignored: threads blocked on the channel are woken even if closing fails.
        }
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** @throws ExitException if a stop has been requested */
    public void check() {
        if (isRequested()) {
            throw ExitException.failed("stopped");
        }
    }

    /** Waits up to the given time and returns whether a stop was requested. An interrupt counts as a stop request. */
    public boolean awaitRequest(Duration time) {
        try {
            return requested.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            request();
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
