package io.mq.grpc.warmup;

import io.mq.core.broker.ScratchBroker;
import io.mq.core.broker.shard.BrokerThreads;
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
        }
    }

    /** Holds back the real broker, because two threads that initialize mutually dependent classes can deadlock. */
    void awaitScratchServer(@Observes AfterDeploymentValidation event) throws InterruptedException {
        if (thread != null && !initialized.await(DURATION_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
            isStopping = true;
        }
    }

    void stop(@Observes BeforeShutdown event) throws InterruptedException {
        isStopping = true;
        if (thread != null) {
            thread.join(STOP_TIMEOUT.toMillis());
        }
    }

    private void run(Path directory) {
        long start = System.nanoTime();
        try (ScratchBroker scratch = WarmUp.openBroker(directory)) {
            WarmUp.run(scratch, rounds -> {
                initialized.countDown();
                return rounds < ROUNDS && !isStopping && System.nanoTime() - start < DURATION_MAX.toNanos();
            });
            LOG.log(
                    Level.DEBUG,
                    "The warm-up took {0} ms",
                    Duration.ofNanos(System.nanoTime() - start).toMillis());
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.WARNING, "The warm-up failed, so the first calls will be slower: {0}", e.toString());
        } finally {
            initialized.countDown();
        }
    }
}
