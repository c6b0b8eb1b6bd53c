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
 * Determines from a peer's certificate chain whether the peer is a node of this cluster.
 *
 * <p>A successful TLS handshake does not prove that, because the handshake also accepts client certificates, and a
 * resumed TLS session is not validated again. So every request is checked with this class, which caches its results.
 *
 * <p>Thread-safe.
 */
public final class PeerCertificates {

    /**
     * The maximum number of entries in each of the two validation caches. It is far above the number of nodes, because
     * each certificate renewal adds an entry.
     */
    private static final int CACHE_ENTRIES_MAX = 1_000;

    /**
     * How long a failed validation is cached. The time is short, because a node's new certificate may have failed only
     * because its validity period had not quite begun.
     */
    private static final Duration NEGATIVE_CACHE_TTL = Duration.ofSeconds(1);

    private final Optional<LiveCertificates> forNodes;
    private final InstantSource clock;
    private final Map<X509Certificate, CachedValidation> nodeCache = new ConcurrentHashMap<>();

    /** Caches chains that do not belong to a node, so that client calls do not repeat the full validation. */
    private final Map<List<X509Certificate>, CachedValidation> nonNodeCache = new ConcurrentHashMap<>();

    /**
     * A cached validation result. It applies until the given time, or until the CAs are reloaded.
     *
     * @param by the CAs that the chain was validated against
     */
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
        if (isCurrent(nonNodeCache.get(chain))) {
            return false;
        }
        try {
            forNodes.get().trustManager().checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
        } catch (CertificateException e) {
            remember(
                    nonNodeCache,
                    chain,
                    new CachedValidation(authorities, clock.instant().plus(NEGATIVE_CACHE_TTL)));
            return false;
        }
        remember(nodeCache, chain.get(0), new CachedValidation(authorities, end(chain)));
        return true;
    }

    private static <K> void remember(Map<K, CachedValidation> cache, K key, CachedValidation validation) {
        if (cache.size() >= CACHE_ENTRIES_MAX) {
            cache.clear();
        }
        cache.put(key, validation);
    }

    /** Returns whether the chain has already been validated against the current CAs and has not expired since. */
    boolean isKnown(List<X509Certificate> chain) {
        return isCurrent(nodeCache.get(chain.get(0)));
    }

    @SuppressWarnings("ReferenceEquality") // A reload of the CAs is detected by object identity.
    private boolean isCurrent(CachedValidation before) {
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
