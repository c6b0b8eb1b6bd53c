package io.mq.core.tls;

import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS setup of the gRPC and HTTP listeners, which serve both clients and forwarding nodes. Either kind of peer may
 * present a certificate, and {@link PeerCertificates} tells them apart.
 *
 * <p>Thread-safe.
 */
public final class ServerTls {

    /**
     * The first byte of every TLS connection (RFC 8446, section 5.1). No plaintext HTTP or gRPC connection starts with
     * it.
     */
    public static final byte HANDSHAKE = 22;

    /** The enabled protocols, in order of preference. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** Only AEAD cipher suites with forward secrecy are enabled (RFC 9325, section 4.2). */
    public static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /**
     * The TLS session timeout. A client that resumes a session within this time does not send its certificate again.
     */
    public static final int SESSION_SECONDS = 300;

    /** The size of the session cache, used for clients without session tickets. Each session takes a few KiB. */
    public static final int SESSIONS_MAX = 1_000;

    private final X509ExtendedKeyManager keyManager;
    private final Optional<X509ExtendedTrustManager> trustManager;
    private final boolean acceptsPlaintext;

    /**
     * At least one of {@code forClients} and {@code forNodes} must be present.
     *
     * @param trusted the trust managers for peer certificates
     */
    ServerTls(
            Optional<LiveCertificates> forClients,
            Optional<LiveCertificates> forNodes,
            List<X509ExtendedTrustManager> trusted,
            boolean acceptsPlaintext) {
        keyManager = new ServerKeyManager(
                forClients.map(LiveCertificates::keyManager), forNodes.map(LiveCertificates::keyManager));
        trustManager = trusted.isEmpty() ? Optional.empty() : Optional.of(new RenewableTrustManager(trusted));
        this.acceptsPlaintext = acceptsPlaintext;
    }

    /** Returns whether plaintext connections are also accepted on the same port. */
    public boolean acceptsPlaintext() {
        return acceptsPlaintext;
    }

    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /**
     * Returns the trust manager that validates peer certificates, or empty if the server does not ask peers for a
     * certificate. A peer that is asked may still connect without a certificate.
     */
    public Optional<X509ExtendedTrustManager> trustManager() {
        return trustManager;
    }

    public SSLContext context() {
        SSLContext context = LiveCertificates.context(
                "TLS", keyManager, trustManager.stream().toArray(TrustManager[]::new));
        context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
        context.getServerSessionContext().setSessionCacheSize(SESSIONS_MAX);
        return context;
    }

    /** Returns the parameters to apply to each {@code SSLEngine} created from {@link #context}. */
    public SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters(CIPHERS.toArray(String[]::new), PROTOCOLS.toArray(String[]::new));
        parameters.setUseCipherSuitesOrder(true);
        parameters.setWantClientAuth(trustManager.isPresent());
        return parameters;
    }
}
