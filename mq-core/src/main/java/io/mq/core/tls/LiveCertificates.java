package io.mq.core.tls;

import io.mq.core.config.TlsStage;
import io.mq.core.error.StartupException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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

    /** Time enough to have a new certificate made by hand. */
    private static final Duration NOTICE_MAX = Duration.ofDays(21);

    /** Automatic renewal usually happens with a third of the lifetime left, so with a quarter left it is overdue. */
    private static final int LIFETIME_PER_NOTICE = 4;

    /** Once a day with the longest notice. */
    private static final int REMINDERS = 21;

    /** A new certificate that starts within this time comes from an issuer whose clock is ahead, which is no problem. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private final String setting;
    private final Supplier<Optional<Contents>> changes;
    private final InstantSource clock;
    private final TlsStage stage;
    private final RenewableKeyManager keyManager;
    private final RenewableTrustManager trustManager;

    private volatile Contents contents;

    /** Why the newest files are not used; empty where they are. */
    private volatile Optional<String> refusal = Optional.empty();

    /** Guarded by {@code this}. New contents that are not valid yet; null if there are none. */
    private Contents pending;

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

        /** From when on the first of the certificates is reported as expiring. */
        Instant renewalDue() {
            return identity.chain().stream()
                    .map(Contents::renewalDue)
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        }

        private static Instant renewalDue(X509Certificate certificate) {
            Instant end = certificate.getNotAfter().toInstant();
            Duration notice = Duration.between(certificate.getNotBefore().toInstant(), end)
                    .dividedBy(LIFETIME_PER_NOTICE);
            return end.minus(notice.compareTo(NOTICE_MAX) < 0 ? notice : NOTICE_MAX);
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
            pending = null;
            refusal = Optional.of(e.getMessage());
            LOG.log(Level.WARNING, "The certificate of {0} stays the one that it was: {1}", setting, e.getMessage());
        }
        if (pending != null && pending.isValidAt(now)) {
            renew(pending, now);
        }
        Duration reminder = Duration.between(renewalDue(), end()).dividedBy(REMINDERS);
        if (isEndNear(now) && now.isAfter(reminded.plus(reminder))) {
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
            pending = next;
            refusal = next.isValidAt(now.plus(CLOCK_SKEW_MAX))
                    ? Optional.empty()
                    : Optional.of(
                            "the new certificate of %s is valid from %s to %s; the previous one stays in use while it is not valid"
                                    .formatted(
                                            setting,
                                            next.identity
                                                    .chain()
                                                    .get(0)
                                                    .getNotBefore()
                                                    .toInstant(),
                                            next.end()));
            refusal.ifPresent(text -> LOG.log(Level.WARNING, text));
            return;
        }
        pending = null;
        contents = next;
        keyManager.renew(next.identity.keyManager());
        trustManager.renew(List.of(next.authorities.trustManager()));
        refusal = Optional.empty();
        reminded = Instant.EPOCH;
        LOG.log(Level.INFO, "{0} has a new certificate, which expires at {1}", setting, next.end());
    }

    private boolean isEndNear(Instant now) {
        return now.isAfter(renewalDue());
    }

    /** What somebody has to see to soon, in a sentence. */
    public Optional<String> problem() {
        if (refusal.isPresent()) {
            return refusal;
        }
        Instant now = clock.instant();
        return isEndNear(now)
                ? Optional.of("the certificate of %s expires in %s, at %s; put a new one into the file"
                        .formatted(setting, shown(Duration.between(now, end())), end()))
                : Optional.empty();
    }

    private static String shown(Duration left) {
        if (left.toDays() > 1) {
            return left.toDays() + " days";
        }
        return left.toHours() > 1 ? left.toHours() + " hours" : Math.max(0, left.toMinutes()) + " minutes";
    }

    /** From when on the log and health report the expiry: three weeks before it, or a quarter of the lifetime if that is less. */
    public Instant renewalDue() {
        return contents.renewalDue();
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
