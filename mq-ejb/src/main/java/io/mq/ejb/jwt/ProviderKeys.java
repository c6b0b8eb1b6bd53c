package io.mq.ejb.jwt;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSetBasedJWKSource;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.ResourceRetriever;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.task.DaemonThreads;
import java.io.Closeable;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.MalformedURLException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Holds an identity provider's current signing keys. A JWK source from the Nimbus library loads and caches the keys,
 * and rate-limits the loads. Loading runs on a dedicated thread, because it would block the event loops on which calls
 * are authenticated. If a load fails, the previous keys stay in use.
 *
 * <p>Thread-safe and non-blocking.
 */
final class ProviderKeys implements Closeable {

    private static final Logger LOG = System.getLogger(ProviderKeys.class.getName());

    /** How long keys are cached. A key that the provider withdraws is rejected after about this time. */
    private static final Duration CACHE_TIME = Duration.ofSeconds(50);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    /**
     * Limits the calls waiting for a reload, since each holds its token in memory. Further calls get a retriable error.
     */
    private static final int WAITING_MAX = 256;

    private static final Duration BUSY_RETRY = Duration.ofSeconds(1);

    private final String setting;
    private final URI uri;
    private final Duration reloadInterval;
    private final JWKSetSource<SecurityContext> source;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("mq-jwt-keys"));

    /**
     * The callers waiting for a reload. Guarded by {@code this}. Invariant: if non-empty, a reload is scheduled or
     * running.
     */
    private final List<CompletableFuture<SigningKeys>> waiting = new ArrayList<>();

    private volatile SigningKeys keys = SigningKeys.NONE;

    /** Describes the failure of the last load. Empty if that load succeeded. */
    private volatile List<String> problems = List.of();

    private ProviderKeys(
            String setting, URI uri, ResourceRetriever retriever, Duration timeout, Duration reloadInterval)
            throws MalformedURLException {
        this.setting = setting;
        this.uri = uri;
        this.reloadInterval = reloadInterval;
        JWKSourceBuilder<SecurityContext> builder = JWKSourceBuilder.create(uri.toURL(), retriever);
        this.source = ((JWKSetBasedJWKSource<SecurityContext>) builder.refreshAheadCache(false)
                        .cache(CACHE_TIME.toMillis(), timeout.toMillis())
                        .rateLimited(reloadInterval.toMillis())
                        .healthReporting(report -> report(report.getException()))
                        .build())
                .getJWKSetSource();
    }

    /**
     * Starts polling the provider for its keys.
     *
     * @param setting the key of the setting that the URI comes from
     * @param timeout the timeout for one response from the provider
     * @param reloadInterval limits how often tokens with unknown keys can trigger a reload: at most twice per interval
     */
    static ProviderKeys start(
            String setting, URI uri, ResourceRetriever retriever, Duration timeout, Duration reloadInterval) {
        try {
            ProviderKeys started = new ProviderKeys(setting, uri, retriever, timeout, reloadInterval);
            var _ = started.thread.scheduleWithFixedDelay(
                    started::poll, 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            return started;
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    SigningKeys current() {
        return keys;
    }

    List<String> problems() {
        return problems;
    }

    /** Reloads the keys. Concurrent callers share one load. Fails with {@link Reason#BROKER_BUSY} if the load fails. */
    synchronized CompletableFuture<SigningKeys> reload() {
        if (waiting.size() >= WAITING_MAX) {
            throw busy("%d calls are already waiting for the identity provider's keys".formatted(WAITING_MAX));
        }
        if (waiting.isEmpty()) {
            thread.execute(this::reloadNow);
        }
        CompletableFuture<SigningKeys> reloaded = new CompletableFuture<>();
        waiting.add(reloaded);
        return reloaded;
    }

    private void poll() {
        try {
            load(JWKSetCacheRefreshEvaluator.noRefresh());
        } catch (KeySourceException | RuntimeException e) {
            LOG.log(Level.DEBUG, "The next poll loads the keys again", e);
        }
    }

    private void reloadNow() {
        try {
            load(JWKSetCacheRefreshEvaluator.forceRefresh());
            takeWaiting().forEach(caller -> caller.complete(keys));
        } catch (RateLimitReachedException e) {
            // Retry later instead of failing the waiting calls. Otherwise invalid tokens could exhaust the rate limit
            // on reloads, and a valid token signed with a new key would be rejected.
            var _ = thread.schedule(this::reloadNow, reloadInterval.toMillis(), TimeUnit.MILLISECONDS);
        } catch (KeySourceException | RuntimeException e) {
            BrokerException refusal =
                    busy("the token's key is unknown, and the identity provider's keys cannot be loaded");
            takeWaiting().forEach(caller -> caller.completeExceptionally(refusal));
        }
    }

    private void load(JWKSetCacheRefreshEvaluator refresh) throws KeySourceException {
        keys = SigningKeys.of(source.getJWKSet(refresh, System.currentTimeMillis(), null));
    }

    private synchronized List<CompletableFuture<SigningKeys>> takeWaiting() {
        List<CompletableFuture<SigningKeys>> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    /** @param failure null if the load succeeded */
    private void report(Exception failure) {
        if (failure == null) {
            problems = List.of();
            return;
        }
        String problem =
                "%s: cannot load a JWK set from %s (%s); any keys loaded before stay in use, and the node keeps trying"
                        .formatted(setting, uri, failure.getMessage());
        if (problems.isEmpty()) {
            LOG.log(Level.WARNING, problem);
        }
        problems = List.of(problem);
    }

    static BrokerException busy(String cause) {
        return BrokerException.of(Reason.BROKER_BUSY, cause + "; try again").retryAfter(BUSY_RETRY);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
