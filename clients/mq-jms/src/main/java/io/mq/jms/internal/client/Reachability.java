package io.mq.jms.internal.client;

import io.grpc.Context;
import io.mq.client.MqClient;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that a server answers and accepts the credentials. Streams reconnect silently and forever, so without this
 * check an application that only consumes would never learn of an outage. Thread-safe.
 */
public final class Reachability {
    /** For this long after a successful check, new connections need no round trip. */
    private static final Duration VALIDITY = Duration.ofSeconds(1);

    /** Long enough to reconnect to another node, and short enough for a health check. */
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(3);

    /** An outage is reported after this many request timeouts in a row, so that a failover goes unreported. */
    private static final int FAILURES_REPORTED_AT = 3;

    private final MqClient client;
    private final Options options;
    private final ScheduledExecutorService timer;
    private final Set<ExceptionListener> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final AtomicInteger periodicFailures = new AtomicInteger();
    private volatile long validUntilNanos = System.nanoTime();
    private volatile boolean hasFailed;

    Reachability(MqClient client, Options options, ScheduledExecutorService timer) {
        this.client = client;
        this.options = options;
        this.timer = timer;
    }

    /** Blocks for up to the request timeout. */
    public void require() throws JMSException {
        requireWithin(Long.MAX_VALUE);
    }

    /** Like {@link #require}, but blocks for at most three seconds. */
    public void requirePromptly() throws JMSException {
        requireWithin(HEALTH_TIMEOUT.toNanos());
    }

    private void requireWithin(long nanos) throws JMSException {
        if (System.nanoTime() - validUntilNanos < 0) {
            return;
        }
        try {
            probe().get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            JMSException cause = JmsErrors.of(e);
            throw cause instanceof JMSSecurityException
                    ? cause
                    : unreachable("check the address, the TLS options and that the server is running", cause);
        }
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Any user may list topics, and the prefix keeps the response empty. */
    private CompletableFuture<?> probe() {
        // All connections share the result, so one caller's cancelled gRPC context must not decide it.
        Context caller = Context.ROOT.attach();
        try {
            return client.admin().listTopics("jms.connection-check", "").whenComplete((page, failure) -> {
                hasFailed = failure != null;
                validUntilNanos = System.nanoTime() + (failure == null ? VALIDITY.toNanos() : 0);
            });
        } finally {
            Context.ROOT.detach(caller);
        }
    }

    /** Reports each outage once to the watcher, which must not block. */
    public void watch(ExceptionListener watcher) {
        watchers.add(watcher);
        if (isWatching.compareAndSet(false, true)) {
            long millis = options.number(Option.REQUEST_TIMEOUT_MILLIS);
            var _ = timer.scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    public void unwatch(ExceptionListener watcher) {
        watchers.remove(watcher);
    }

    private void check() {
        if (watchers.isEmpty()) {
            return;
        }
        var _ = probe().whenComplete((page, failure) -> {
            if (failure == null) {
                periodicFailures.set(0);
            } else if (periodicFailures.incrementAndGet() == FAILURES_REPORTED_AT) {
                watchers.forEach(watcher ->
                        watcher.onException(unreachable("the connection keeps trying", JmsErrors.of(failure))));
            }
        });
    }

    private JMSException unreachable(String nextStep, JMSException cause) {
        String text = "cannot connect to mq at %s; %s (%s)".formatted(options, nextStep, cause.getMessage());
        return JmsErrors.linked(new JMSException(text, "UNAVAILABLE"), cause);
    }
}
