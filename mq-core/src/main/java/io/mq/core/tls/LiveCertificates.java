package io.mq.core.tls;

import io.mq.core.config.TlsStage;
import io.mq.core.error.StartupException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What one side of TLS connections proves to be, and what the other side has to prove to it. New files count for all
 * connections that are made from then on. Shows nothing of itself.
 *
 * <p>Safe for use by any thread.
 */
public final class LiveCertificates {

    private static final Logger LOG = System.getLogger(LiveCertificates.class.getName());

    /** Time enough to have a new certificate made. */
    private static final Duration NOTICE = Duration.ofDays(21);

    private static final Duration REMINDER = Duration.ofDays(1);

    private final String setting;
    private final Supplier<Optional<Contents>> changes;
    private final InstantSource clock;
    private final TlsStage stage;
    private final RenewableKeyManager keyManager;
    private final RenewableTrustManager trustManager;

    private volatile Contents contents;

    /** Why the newest files are not used; empty where they are. */
    private volatile Optional<String> refusal = Optional.empty();

    /** Guarded by {@code this}. */
    private Instant reminded = Instant.EPOCH;

    /** @param authorities empty where the other side proves nothing */
    record Contents(Identity identity, Authorities authorities) {

        /** When the first of the certificates expires. */
        Instant end() {
            return identity.chain().stream()
                    .map(certificate -> certificate.getNotAfter().toInstant())
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        }

        boolean isValidAt(Instant time) {
            return identity.chain().stream()
                            .noneMatch(certificate ->
                                    certificate.getNotBefore().toInstant().isAfter(time))
                    && end().isAfter(time);
        }
    }

    /**
     * @param setting that names the file with the certificate
     * @param changes answers what there is, then empty until it is something else; fails as a start does where it is
     *     nothing of use
     */
    LiveCertificates(String setting, Supplier<Optional<Contents>> changes, InstantSource clock) {
        this(setting, changes, clock, TlsStage.REQUIRE);
    }

    LiveCertificates(String setting, Supplier<Optional<Contents>> changes, InstantSource clock, TlsStage stage) {
        this.stage = stage;
        this.setting = setting;
        this.changes = changes;
        this.clock = clock;
        contents = changes.get().orElseThrow();
        keyManager = new RenewableKeyManager(contents.identity.keyManager());
        trustManager = new RenewableTrustManager(List.of(contents.authorities.trustManager()));
    }

    /** Takes what the files hold, where that has changed. To be called again and again. */
    public synchronized void refresh() {
        Instant now = clock.instant();
        try {
            changes.get().ifPresent(next -> renew(next, now));
        } catch (StartupException e) {
            refusal = Optional.of(e.getMessage());
            LOG.log(Level.WARNING, "The certificate of {0} stays the one that it was: {1}", setting, e.getMessage());
        }
        if (isEndNear(now) && now.isAfter(reminded.plus(REMINDER))) {
            reminded = now;
            LOG.log(
                    Level.WARNING,
                    "The certificate of {0} expires at {1}; put a new one into the file",
                    setting,
                    end());
        }
    }

    private void renew(Contents next, Instant now) {
        if (contents.isValidAt(now) && !next.isValidAt(now)) {
            refusal = Optional.of(
                    "the new certificate of %s is valid from %s to %s, and the one before it is in use on; put one there that is valid now"
                            .formatted(
                                    setting,
                                    next.identity.chain().get(0).getNotBefore().toInstant(),
                                    next.end()));
            LOG.log(Level.WARNING, refusal.get());
            return;
        }
        contents = next;
        keyManager.renew(next.identity.keyManager());
        trustManager.renew(List.of(next.authorities.trustManager()));
        refusal = Optional.empty();
        reminded = Instant.EPOCH;
        LOG.log(Level.INFO, "{0} has a new certificate, which expires at {1}", setting, next.end());
    }

    private boolean isEndNear(Instant now) {
        return now.plus(NOTICE).isAfter(end());
    }

    /** What somebody has to see to soon, in a sentence. */
    public Optional<String> problem() {
        if (refusal.isPresent()) {
            return refusal;
        }
        Instant now = clock.instant();
        return isEndNear(now)
                ? Optional.of("the certificate of %s expires in %d days, at %s; put a new one into the file"
                        .formatted(setting, Math.max(0, now.until(end(), ChronoUnit.DAYS)), end()))
                : Optional.empty();
    }

    /** When the certificate expires, or one that vouches for it. */
    public Instant end() {
        return contents.end();
    }

    /** For which of the cluster's own connections a node uses these certificates. */
    public TlsStage stage() {
        return stage;
    }

    Contents contents() {
        return contents;
    }

    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    public X509ExtendedTrustManager trustManager() {
        return trustManager;
    }

    /** For connections of TLS 1.3 between two who both have this. */
    public SSLContext context() {
        return context("TLSv1.3", keyManager, trustManager);
    }

    static SSLContext context(String protocol, KeyManager keys, TrustManager... trusted) {
        try {
            SSLContext context = SSLContext.getInstance(protocol);
            context.init(new KeyManager[] {keys}, trusted, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no " + protocol, e);
        }
    }
}
