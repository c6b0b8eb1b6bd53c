package io.mq.core.config;

import java.util.Locale;

/**
 * The stages for enabling TLS between nodes with rolling restarts. Two nodes can communicate if they are at most one
 * stage apart.
 */
public enum TlsStage {
    /** The node accepts both TLS and plaintext connections, and connects with plaintext. */
    ACCEPT,
    /** The node accepts both TLS and plaintext connections, and connects with TLS. */
    DIAL,
    /** The node uses only TLS. */
    REQUIRE;

    public boolean dialsTls() {
        return this != ACCEPT;
    }

    public boolean acceptsPlaintext() {
        return this != REQUIRE;
    }

    static TlsStage parse(String text) {
        return valueOf(Parsers.word(text, "accept", "dial", "require").toUpperCase(Locale.ROOT));
    }
}
