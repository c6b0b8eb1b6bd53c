package io.mq.core.tls;

import java.io.Closeable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Polls a node's certificate files for changes. It uses a dedicated thread, so that a slow disk delays no other work.
 */
public final class CertificateWatch implements Closeable {

    private static final Logger LOG = System.getLogger(CertificateWatch.class.getName());

    /** The polling interval. A poll is cheap, because it only reads and hashes a few small files. */
    private static final long SECONDS = 2;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("mq-certificates").daemon().factory());

    private CertificateWatch() {}

    public static CertificateWatch start(NodeTls tls) {
        CertificateWatch watch = new CertificateWatch();
        if (!tls.certificates().isEmpty()) {
            var _ = watch.thread.scheduleWithFixedDelay(
                    () -> tls.certificates().forEach(CertificateWatch::refresh), 0, SECONDS, TimeUnit.SECONDS);
        }
        return watch;
    }

    /**
     * Reloads the certificates if their files have changed. Exceptions are only logged, because an uncaught exception
     * would cancel the periodic task.
     */
    private static void refresh(LiveCertificates certificates) {
        try {
            certificates.refresh();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "Checking for new certificates failed and will be retried", e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
