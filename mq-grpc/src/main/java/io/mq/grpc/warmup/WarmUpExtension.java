package io.mq.grpc.warmup;

import io.mq.core.broker.ScratchBroker;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.error.StartupReport;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@link WarmUp} if the launcher asks for it. A CDI extension runs seconds before any bean, while the
 * deployment leaves a core idle. The node does not wait for the end of the warm-up.
 */
public class WarmUpExtension implements Extension {

    private static final Logger LOG = System.getLogger(WarmUpExtension.class.getName());

    /** Makes 20,000 calls, several times as many as the optimizing compiler waits for. */
    private static final int ROUNDS = 80;

    /** Ends the warm-up on a slow disk or a busy machine. */
    private static final Duration DURATION_MAX = Duration.ofSeconds(30);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final CountDownLatch initialized = new CountDownLatch(1);
    private volatile boolean isStopping;

    /** Null without a warm-up. */
    private volatile Thread thread;

    void start(@Observes BeforeBeanDiscovery event) {
        String directory = System.getProperty("io.mq.launcher.warm-up");
        if (directory != null) {
            thread = BrokerThreads.named("mq-warm-up").newThread(() -> run(Path.of(directory)));
            thread.start();
            StartupReport.onFailure(() -> stop(DURATION_MAX));
        }
    }

    /**
     * Lets the two brokers open one after the other. That code expects one thread, and two threads can deadlock in the
     * static initializers of classes that refer to each other.
     */
    void awaitScratchServer(@Observes AfterDeploymentValidation event) throws InterruptedException {
        if (thread != null && !initialized.await(DURATION_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
            isStopping = true;
        }
    }

    void beginStopping(@Observes ShutdownStarted event) {
        isStopping = true;
    }

    void finishStopping(@Observes BeforeShutdown event) {
        stop(STOP_TIMEOUT);
    }

    /** Waits for the warm-up, which can load no more classes after an undeployment. */
    private void stop(Duration timeout) {
        isStopping = true;
        try {
            if (thread != null) {
                thread.join(timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(Path directory) {
        long start = System.nanoTime();
        try (ScratchBroker scratch = WarmUp.openBroker(directory)) {
            int completed = WarmUp.run(scratch, rounds -> {
                initialized.countDown();
                return rounds < ROUNDS && !isStopping && System.nanoTime() - start < DURATION_MAX.toNanos();
            });
            LOG.log(
                    Level.INFO,
                    "The warm-up took {0} ms for {1} of {2} rounds",
                    Duration.ofNanos(System.nanoTime() - start).toMillis(),
                    completed,
                    ROUNDS);
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.WARNING, "The warm-up failed, so the first calls will be slower: {0}", e.toString());
        } finally {
            initialized.countDown();
        }
    }
}
