package io.mq.client;

import io.grpc.CallCredentials;
import io.grpc.CallCredentials.MetadataApplier;
import io.grpc.CallCredentials.RequestInfo;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Who calls, as the header {@code authorization} says it. That is secret: it goes over TLS, or to this machine, or where
 * the application has allowed others to read it.
 *
 * <p>Safe for use by any thread.
 */
final class SignIn {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    private final Supplier<String> header;
    private final Executor executor;

    private SignIn(Supplier<String> header, Executor executor) {
        this.header = header;
        this.executor = executor;
    }

    /** By one header for all calls. */
    static SignIn as(String header) {
        return new SignIn(() -> header, Runnable::run);
    }

    /** By a header that each call asks for. */
    static SignIn asking(Supplier<String> header) {
        // Not on the threads for callbacks: these may all wait for a stream that waits for its header.
        return new SignIn(header, DaemonThreads.upTo(1, "mq-client-sign-in"));
    }

    /** @throws IllegalArgumentException where no header can say this name */
    static String basic(String user, String password) {
        if (user.isEmpty() || user.contains(":")) {
            throw new IllegalArgumentException(
                    "\"%s\" is no user: a name is not empty and has no colon".formatted(user));
        }
        byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    /** @throws IllegalArgumentException where it is no token; without its text */
    static String bearer(String token) {
        if (token == null || !TOKEN.matcher(token).matches()) {
            throw new IllegalArgumentException("expected a token of visible ASCII characters");
        }
        return "Bearer " + token;
    }

    CallCredentials credentials(boolean isPlainTextAllowed) {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor loop, MetadataApplier call) {
                if (isPlainTextAllowed || isPrivate(request)) {
                    executor.execute(() -> apply(call));
                } else {
                    call.fail(
                            Status.UNAUTHENTICATED.withDescription(
                                    "passwords and tokens are not sent to another machine in plain text; the client's builder has tls()"));
                }
            }
        };
    }

    private static boolean isPrivate(RequestInfo request) {
        return request.getSecurityLevel() == SecurityLevel.PRIVACY_AND_INTEGRITY
                || request.getTransportAttrs().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress server
                        && !server.isUnresolved()
                        && server.getAddress().isLoopbackAddress();
    }

    private void apply(MetadataApplier call) {
        Metadata headers = new Metadata();
        try {
            headers.put(AUTHORIZATION, header.get());
        } catch (RuntimeException e) {
            // What gives tokens may be away for a moment, as a server may.
            call.fail(Status.UNAVAILABLE.withDescription("there is no token").withCause(e));
            return;
        }
        call.apply(headers);
    }
}
