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
 * Determines from a peer's certificate chain whether the peer is a node of this cluster. A successful handshake does
 * not prove this, because the handshake also accepts the client CA, and a resumed session skips validation. The chain
 * is therefore checked on every call, and the result is cached.
 *
 * <p>Thread-safe.
 */
public final class PeerCertificates {

    /** The capacity of each cache. It far exceeds the number of nodes, because every renewal adds a certificate. */
    private static final int REMEMBERED_MAX = 1_000;

    /**
     * How long the result "not a node" is cached. The time is short, because the certificate may belong to a node and
     * be about to become valid.
     */
    private static final Duration NEGATIVE_CACHE_TTL = Duration.ofSeconds(1);

    private final Optional<LiveCertificates> forNodes;
    private final InstantSource clock;
    private final Map<X509Certificate, CachedValidation> known = new ConcurrentHashMap<>();

    /** Caches chains that do not belong to a node, so that client calls do not repeat the full validation. */
    private final Map<List<X509Certificate>, CachedValidation> others = new ConcurrentHashMap<>();

    /** @param by the CAs that the chain was validated against */
    private record CachedValidation(Authorities by, Instant until) {}

    PeerCertificates(Optional<LiveCertificates> forNodes, InstantSource clock) {
        this.forNodes = forNodes;
        this.clock = clock;
    }

    /**
     * Returns whether the chain belongs to a node of this cluster. Always false if there are no node certificates.
     *
     * @param chain the peer's certificates, leaf first; may be empty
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
            remember(
                    others,
                    chain,
                    new CachedValidation(authorities, clock.instant().plus(NEGATIVE_CACHE_TTL)));
            return false;
        }
        remember(known, chain.get(0), new CachedValidation(authorities, end(chain)));
        return true;
    }

    private static <K> void remember(Map<K, CachedValidation> cache, K key, CachedValidation validation) {
        if (cache.size() >= REMEMBERED_MAX) {
            cache.clear();
        }
        cache.put(key, validation);
    }

    /** Returns whether the chain has already been validated against the current CAs and has not expired since. */
    boolean isKnown(List<X509Certificate> chain) {
        return holds(known.get(chain.get(0)));
    }

    @SuppressWarnings("ReferenceEquality") // A reload creates a new Authorities instance.
    private boolean holds(CachedValidation before) {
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
