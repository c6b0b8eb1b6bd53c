package io.mq.server;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import sun.misc.Signal;

/**
 * Handles SIGTERM and SIGINT for an orderly shutdown. The JVM's default handling would close the log at once, run all
 * shutdown hooks in parallel, and exit with a failure status.
 */
final class StopSignal {

    /** The shutdown deadline. Process managers commonly send SIGKILL ten seconds after SIGTERM. */
    private static final Duration STOP_TIME_MAX = Duration.ofMillis(9500);

    private final CountDownLatch received = new CountDownLatch(1);

    private volatile boolean isStarted;

    static StopSignal install() {
        StopSignal signal = new StopSignal();
        Signal.handle(new Signal("TERM"), s -> signal.receive());
        Signal.handle(new Signal("INT"), s -> signal.receive());
        return signal;
    }

    private void receive() {
        if (!isStarted) {
            // The node is still starting and has acknowledged nothing, so it can exit at once.
            Runtime.getRuntime().halt(0);
        }
        received.countDown();
    }

    void started() {
        isStarted = true;
    }

    void await() throws InterruptedException {
        received.await();
        Thread watchdog = new Thread(StopSignal::endLate, "mq-stop-watchdog");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private static void endLate() {
        try {
            TimeUnit.NANOSECONDS.sleep(STOP_TIME_MAX.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        // Print a thread dump to show what is stuck. It includes only the top frames of each thread, so it is fast.
        Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .forEach(System.err::print);
        System.err.println("mq: did not finish in time and ends now; the next start recovers everything acknowledged");
        Runtime.getRuntime().halt(StartupFailedException.INTERNAL);
    }
}
