package io.mq.server.runtime;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles SIGTERM and SIGINT for an orderly shutdown. The JVM's default handling would close the log at once, run all
 * shutdown hooks in parallel, and exit with a failure status.
 */
public final class StopSignal {

    private static final Duration REPORT_TIME_MAX = Duration.ofMillis(200);

    private final CountDownLatch received = new CountDownLatch(1);

    /** How long a shutdown may take. Null while the node is starting. */
    private volatile Duration timeout;

    private volatile boolean hasFailed;

    public static StopSignal install() {
        StopSignal signal = new StopSignal();
        signal.handle("TERM");
        signal.handle("INT");
        return signal;
    }

    /** Calls {@code sun.misc.Signal} by reflection, because javac's warning about direct use cannot be suppressed. */
    private void handle(String name) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler = Proxy.newProxyInstance(
                    StopSignal.class.getClassLoader(), new Class<?>[] {handlerType}, (proxy, method, arguments) -> {
                        if (!method.getName().equals("handle")) {
                            return method.invoke(this, arguments);
                        }
                        receive();
                        return null;
                    });
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot install a handler for SIG" + name, e);
        }
    }

    private void receive() {
        if (timeout == null) {
            // The node is still starting and has acknowledged nothing, so it can exit at once.
            Runtime.getRuntime().halt(0);
        }
        startDeadline();
        received.countDown();
    }

    /** From now on, a signal begins an orderly shutdown, and so does a failure that the broker reports. */
    public void started(Duration shutdownTimeout) {
        timeout = shutdownTimeout;
        LivenessWatch.start(() -> {
            if (!isReceived()) {
                hasFailed = true;
                receive();
            }
        });
    }

    public void requireNoFailure() throws StartupFailedException {
        if (hasFailed) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL,
                    "stopped because the journal has failed (mq.exit-on-failure); the log above has the cause, and the next start verifies all files");
        }
    }

    public boolean isReceived() {
        return received.getCount() == 0;
    }

    public void await() throws InterruptedException {
        received.await();
    }

    /** Ends the process if the shutdown that begins now takes too long. */
    public void startDeadline() {
        Thread watchdog = new Thread(this::haltAfterDeadline, "mq-stop-watchdog");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private void haltAfterDeadline() {
        try {
            TimeUnit.NANOSECONDS.sleep(timeout.toNanos());
            // Report on another thread, because standard error blocks if nobody reads it.
            Thread report = new Thread(StopSignal::reportTimeout, "mq-stop-report");
            report.start();
            report.join(REPORT_TIME_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(StartupFailedException.INTERNAL);
        }
    }

    private static void reportTimeout() {
        System.err.println("mq: shutdown timed out, exiting now; the next start recovers all acknowledged data."
                + " Raise mq.shutdown-timeout if the node or its applications need longer");
        // Print a thread dump to show what is stuck. It includes only the top frames of each thread, so it is fast.
        Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .forEach(System.err::print);
    }
}
