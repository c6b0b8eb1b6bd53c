package io.mq.cli.shell;

import java.io.IOException;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Ctrl-C, SIGTERM or a closed terminal, as a command sees them. Safe for use by any thread. */
public final class Stop {

    private final CountDownLatch requested = new CountDownLatch(1);
    private final List<Channel> inputs = new CopyOnWriteArrayList<>();
    private volatile boolean isWatched;
    private volatile String lastWords = "stopped";

    /** The command promises to notice a stop and to end by itself, so the process waits for it. */
    public void watch() {
        isWatched = true;
    }

    public boolean isWatched() {
        return isWatched;
    }

    /** Has a stop wake whoever waits for this input. */
    public void closes(Channel input) {
        inputs.add(input);
    }

    /** Says what the user has to know if the process ends in the middle of the command. */
    public void wouldLeave(String state) {
        lastWords = "stopped; " + state;
    }

    public String lastWords() {
        return lastWords;
    }

    public void request() {
        requested.countDown();
        inputs.forEach(Stop::wake);
    }

    static void wake(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // Its threads are woken all the same.
        }
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** @throws ExitException where a stop is requested */
    public void check() {
        if (isRequested()) {
            throw ExitException.failed("stopped");
        }
    }

    /** Whether a stop is requested within this time. An interrupt counts as one. */
    public boolean comesWithin(Duration time) {
        try {
            return requested.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            request();
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
