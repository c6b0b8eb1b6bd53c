package io.mq.core.session;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * What a call came with.
 *
 * @param authorization the header of this name, as RFC 9110 has it
 * @param certificates the chain of the client, its own first, which the connection's handshake has checked; empty for none
 * @param address where the client is, without its port
 * @param passedOn {@link PassedOn#HEADER}, whoever sent it
 */
public record Credentials(
        Optional<String> authorization, List<X509Certificate> certificates, String address, Optional<String> passedOn) {

    /** Enough for a JWT with 600 group ids; Microsoft Entra puts at most 200 into a token. */
    static final int AUTHORIZATION_CHARS_MAX = 32 << 10;

    /** What an edge must accept of a call's headers, so that the longest credentials arrive. */
    public static final int HEADERS_BYTES_MAX = AUTHORIZATION_CHARS_MAX + (8 << 10);

    public Credentials {
        certificates = List.copyOf(certificates);
    }

    public Credentials(Optional<String> authorization, List<X509Certificate> certificates, String address) {
        this(authorization, certificates, address, Optional.empty());
    }

    boolean areNone() {
        return authorization.isEmpty() && certificates.isEmpty();
    }

    /** Without anything secret. */
    @Override
    public String toString() {
        return "credentials from " + address;
    }
}
