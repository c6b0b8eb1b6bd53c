package io.mq.ra.inbound;

import io.mq.jms.internal.spi.ProviderConsumer;
import io.mq.jms.internal.spi.ProviderConsumer.Pending;
import io.mq.ra.connection.ConnectionSettings;
import io.mq.ra.connection.OutageLogger;
import io.mq.ra.connection.PhysicalSession;
import jakarta.jms.JMSException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A thread with one session, which passes one message at a time to a bean. After a failure it opens a new session. */
final class Worker {
    private final MessageEndpointFactory endpoints;
    private final ConnectionSettings settings;
    private final ConsumerDefinition definition;
    private final OutageLogger outage;
    private final Thread thread;
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    private volatile boolean isStopped;

    /** False while application code runs or the session closes, which an interrupt would break. Guarded by this. */
    private boolean isInterruptible;

    Worker(
            MessageEndpointFactory endpoints,
            ConnectionSettings settings,
            ConsumerDefinition definition,
            OutageLogger outage,
            int number) {
        this.endpoints = endpoints;
        this.settings = settings;
        this.definition = definition;
        this.outage = outage;
        // Inherit no thread locals, because the container keeps the deployment's context in them.
        this.thread = new Thread(null, this::run, "mq-ra-%s-%d".formatted(definition.destination(), number), 0, false);
        thread.setContextClassLoader(Worker.class.getClassLoader());
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Completes when the consumer is open, or with the first failure. */
    Future<Void> firstAttempt() {
        return firstAttempt;
    }

    synchronized void stop() {
        isStopped = true;
        if (isInterruptible) {
            thread.interrupt();
        }
    }

    boolean awaitEnd(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
        return !thread.isAlive();
    }

    private void run() {
        long pauseMillis = 0;
        while (!isStopped) {
            try {
                pause(pauseMillis);
                consume();
            } catch (Exception | Error e) {
                firstAttempt.completeExceptionally(e);
                if (!isStopped) {
                    outage.report(e);
                }
            }
            pauseMillis = OutageLogger.RETRY_MILLIS;
        }
    }

    private void pause(long millis) throws Exception {
        untilStopped(() -> {
            Thread.sleep(millis);
            return null;
        });
    }

    private void consume() throws Exception {
        boolean isTransacted = endpoints.isDeliveryTransacted(Endpoint.ON_MESSAGE);
        try (PhysicalSession session = untilStopped(() -> PhysicalSession.open(settings, isTransacted))) {
            ProviderConsumer consumer = (ProviderConsumer) untilStopped(() -> definition.open(session.session()));
            firstAttempt.complete(null);
            // The container blocks this call until the application has started.
            try (Endpoint endpoint = untilStopped(() -> Endpoint.open(endpoints, session, isTransacted))) {
                session.connection().start();
                outage.end();
                while (!isStopped) {
                    Pending next = untilStopped(() -> consumer.take(0));
                    if (next == null) {
                        throw new JMSException("the consumer was closed");
                    }
                    endpoint.deliver(next);
                }
            }
        }
    }

    /** Runs a blocking call that {@link #stop} interrupts. */
    private <T> T untilStopped(Callable<T> call) throws Exception {
        setInterruptible(true);
        try {
            if (isStopped) {
                throw new InterruptedException();
            }
            return call.call();
        } finally {
            setInterruptible(false);
        }
    }

    private synchronized void setInterruptible(boolean interruptible) {
        isInterruptible = interruptible;
        // Only isStopped ends the thread, so drop an interrupt that came late or that a bean has left behind.
        Thread.interrupted();
    }

    @Override
    public String toString() {
        return thread.getName();
    }
}
