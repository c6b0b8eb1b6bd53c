package io.mq.core.config;

import java.util.List;
import java.util.Locale;

/** The steps by which a running cluster comes to TLS between its nodes. Nodes that are one step apart understand each other. */
public enum TlsStage {
    /** The node takes connections with and without TLS, and opens its own without. */
    ACCEPT,
    /** It takes both, and opens its own with TLS. */
    DIAL,
    /** It speaks nothing but TLS. */
    REQUIRE;

    public boolean dialsTls() {
        return this != ACCEPT;
    }

    public boolean takesPlain() {
        return this != REQUIRE;
    }

    static TlsStage parse(String text) {
        Parsers.require(List.of("accept", "dial", "require").contains(text), "is not one of these");
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
