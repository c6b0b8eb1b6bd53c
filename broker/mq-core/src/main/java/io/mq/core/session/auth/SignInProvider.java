package io.mq.core.session.auth;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Signs a browser in at an OpenID Connect provider, by the authorization code flow with PKCE (RFC 7636). The browser
 * keeps all state, so any node can serve any step. A {@code redirectUri} is the console's address; it is only forwarded
 * to the provider, which compares it with the registered ones.
 *
 * <p><b>Threads:</b> thread-safe and non-blocking. Futures complete on any thread.
 *
 * <p><b>Failure:</b> {@link Reason#UNAUTHENTICATED} if the provider refuses, and {@link Reason#BROKER_BUSY} if it does
 * not answer. A failure is either thrown or reported through the future.
 */
public interface SignInProvider {

    /** Refuses every step. */
    SignInProvider NONE = new SignInProvider() {

        @Override
        public Optional<Client> client() {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Attempt> begin(URI redirectUri) {
            throw notConfigured();
        }

        @Override
        public CompletableFuture<Tokens> redeem(String code, String codeVerifier, URI redirectUri) {
            throw notConfigured();
        }

        @Override
        public CompletableFuture<Tokens> renew(String refreshToken) {
            throw notConfigured();
        }

        @Override
        public CompletableFuture<Optional<URI>> end(
                Optional<String> refreshToken, Optional<String> idToken, URI redirectUri) {
            throw notConfigured();
        }

        private BrokerException notConfigured() {
            return BrokerException.of(
                    Reason.PERMISSION_DENIED,
                    "this node signs nobody in at a provider; set mq.access.jwt.issuer without mq.access.jwt.keys");
        }
    };

    /** mq's registration at the provider, as a public client. */
    record Client(String issuer, String id, List<String> scopes) {}

    /** The browser goes to {@code url}, and keeps the other values until it returns. */
    record Attempt(URI url, String state, String codeVerifier) {}

    /** @param lifetime that of the access token */
    record Tokens(String accessToken, Duration lifetime, Optional<String> refreshToken, Optional<String> idToken) {

        /** Omits all secrets. */
        @Override
        public String toString() {
            return "tokens for " + lifetime;
        }
    }

    /** Returns empty if people cannot sign in at a provider. Does not contact the provider. */
    Optional<Client> client();

    CompletableFuture<Attempt> begin(URI redirectUri);

    CompletableFuture<Tokens> redeem(String code, String codeVerifier, URI redirectUri);

    CompletableFuture<Tokens> renew(String refreshToken);

    /** Tries to revoke the refresh token, and returns the provider's sign-out page if it has one. */
    CompletableFuture<Optional<URI>> end(Optional<String> refreshToken, Optional<String> idToken, URI redirectUri);
}
