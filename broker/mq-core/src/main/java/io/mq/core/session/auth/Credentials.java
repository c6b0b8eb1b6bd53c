package io.mq.core.session.auth;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The credentials and the origin of a call.
 *
 * @param authorization the value of the {@code authorization} header (RFC 9110)
 * @param certificates the client's certificate chain, leaf first, as verified by the TLS handshake; may be empty
 * @param address the client's address, without the port
 * @param forwardedCaller the value of {@link ForwardedCaller#HEADER}, which is untrusted because any client can send it
 * @param connection the passwords that the call's connection has proven
 */
public record Credentials(
        Optional<String> authorization,
        List<X509Certificate> certificates,
        String address,
        Optional<String> forwardedCaller,
        ProvenPasswords connection) {

    /**
     * The maximum length of the {@code authorization} header. It fits a JWT with 600 group ids. For comparison,
     * Microsoft Entra puts at most 200 into a token.
     */
    static final int AUTHORIZATION_CHARS_MAX = 32 << 10;

    /** The total header size that gRPC and HTTP listeners must accept, so that the longest credentials fit. */
    public static final int HEADERS_BYTES_MAX = AUTHORIZATION_CHARS_MAX + (8 << 10);

    public Credentials {
        certificates = List.copyOf(certificates);
    }

    /** Creates the credentials of a call on a new connection. */
    public Credentials(
            Optional<String> authorization,
            List<X509Certificate> certificates,
            String address,
            Optional<String> forwardedCaller) {
        this(authorization, certificates, address, forwardedCaller, new ProvenPasswords());
    }

    public Credentials(Optional<String> authorization, List<X509Certificate> certificates, String address) {
        this(authorization, certificates, address, Optional.empty());
    }

    public boolean areNone() {
        return authorization.isEmpty() && certificates.isEmpty();
    }

    /** Omits all secrets. */
    @Override
    public String toString() {
        return "credentials from " + address;
    }
}
