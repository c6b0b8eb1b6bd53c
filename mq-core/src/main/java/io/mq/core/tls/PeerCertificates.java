package io.mq.core.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells who somebody is by the certificates that his connection has shown. TLS has checked them, but perhaps for an earlier
 * connection that this one resumes, and the authority for clients was good enough. Here they are checked at each call, which is
 * cheap from the second time on.
 *
 * <p>Safe for use by any thread.
 */
public final class PeerCertificates {

    /** There are fewer nodes than that, but each has many certificates in its life. */
    private static final int REMEMBERED_MAX = 1_000;

    /** A node's certificate may have been refused only because it was not valid yet. */
    private static final Duration REFUSAL_LIFE = Duration.ofSeconds(1);

    private final Optional<LiveCertificates> forNodes;
    private final InstantSource clock;
    private final Map<X509Certificate, Verdict> known = new ConcurrentHashMap<>();

    /** Clients' chains, which would fail the whole check again at each call. */
    private final Map<List<X509Certificate>, Verdict> others = new ConcurrentHashMap<>();

    /** @param by the authorities that were asked */
    private record Verdict(Authorities by, Instant until) {}

    PeerCertificates(Optional<LiveCertificates> forNodes, InstantSource clock) {
        this.forNodes = forNodes;
        this.clock = clock;
    }

    /**
     * Whether it is another node of this one's cluster. Without certificates for nodes nobody is.
     *
     * @param chain its own certificate first; empty for none
     */
    public boolean isNode(List<X509Certificate> chain) {
        if (forNodes.isEmpty() || chain.isEmpty()) {
            return false;
        }
        if (isKnown(chain)) {
            return true;
        }
        Authorities authorities = forNodes.get().contents().authorities();
        if (holds(others.get(chain))) {
            return false;
        }
        try {
            forNodes.get().trustManager().checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
        } catch (CertificateException e) {
            remember(others, chain, new Verdict(authorities, clock.instant().plus(REFUSAL_LIFE)));
            return false;
        }
        remember(known, chain.get(0), new Verdict(authorities, end(chain)));
        return true;
    }

    private static <K> void remember(Map<K, Verdict> verdicts, K key, Verdict verdict) {
        if (verdicts.size() >= REMEMBERED_MAX) {
            verdicts.clear();
        }
        verdicts.put(key, verdict);
    }

    /** Whether it has been checked against the present authorities, and has not expired since. */
    boolean isKnown(List<X509Certificate> chain) {
        return holds(known.get(chain.get(0)));
    }

    private boolean holds(Verdict before) {
        return before != null
                && before.by == forNodes.orElseThrow().contents().authorities()
                && clock.instant().isBefore(before.until);
    }

    private static Instant end(List<X509Certificate> chain) {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }
}
