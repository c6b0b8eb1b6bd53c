package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.CallCredentials;
import io.mq.shaded.io.grpc.CallCredentials.MetadataApplier;
import io.mq.shaded.io.grpc.CallCredentials.RequestInfo;
import io.mq.shaded.io.grpc.Grpc;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.SecurityLevel;
import io.mq.shaded.io.grpc.Status;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Adds the {@code authorization} header to calls. The header is a secret, so it is sent only over TLS or to a loopback
 * address, unless the application allows plain text.
 *
 * <p>Thread-safe.
 */
public final class AuthCredentials {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    private final Supplier<String> header;
    private final boolean mayBlock;

    private AuthCredentials(Supplier<String> header, boolean mayBlock) {
        this.header = header;
        this.mayBlock = mayBlock;
    }

    /** Creates credentials that send the same header with every call. */
    public static AuthCredentials fixed(String header) {
        return new AuthCredentials(() -> header, false);
    }

    /** Creates credentials that get a new header from the supplier for every call. */
    public static AuthCredentials fromSupplier(Supplier<String> header) {
        return new AuthCredentials(header, true);
    }

    /**
     * Returns the header value for HTTP Basic authentication.
     *
     * @throws IllegalArgumentException if the user name is empty or contains a colon
     */
    public static String basic(String user, String password) {
        if (user.isEmpty() || user.contains(":")) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid user name: it must not be empty or contain a colon".formatted(user));
        }
        byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    /**
     * Returns the header value for a bearer token.
     *
     * @throws IllegalArgumentException if the token is malformed. The exception's message does not include the token.
     */
    public static String bearer(String token) {
        if (token == null || !TOKEN.matcher(token).matches()) {
            throw new IllegalArgumentException("expected a token of visible ASCII characters");
        }
        return "Bearer " + token;
    }

    /**
     * Returns the credentials for gRPC.
     *
     * @param supplierThread runs a supplier. It must not be a callback executor, because all callback threads might be
     *     waiting for a stream that needs the header.
     */
    public CallCredentials credentials(boolean isPlainTextAllowed, Executor supplierThread) {
        TokenSupplier supplier = new TokenSupplier(header, supplierThread, System::nanoTime);
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor loop, MetadataApplier call) {
                if (!isPlainTextAllowed && !isPrivate(request)) {
                    call.fail(
                            Status.UNAUTHENTICATED.withDescription(
                                    "passwords and tokens are not sent to another machine in plain text; call tls() on the client's builder"));
                } else if (mayBlock) {
                    supplier.get(value -> apply(value, call), call::fail);
                } else {
                    apply(header.get(), call);
                }
            }
        };
    }

    private static boolean isPrivate(RequestInfo request) {
        return request.getSecurityLevel() == SecurityLevel.PRIVACY_AND_INTEGRITY
                || (request.getTransportAttrs().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress server
                        && !server.isUnresolved()
                        && server.getAddress().isLoopbackAddress());
    }

    private static void apply(String header, MetadataApplier call) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, header);
        call.apply(headers);
    }
}
