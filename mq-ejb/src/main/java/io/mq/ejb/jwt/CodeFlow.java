package io.mq.ejb.jwt;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationRequest;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.UntrustedText;
import io.mq.core.session.auth.SignInProvider;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * The authorization code flow, as a public client. Calls only the endpoints that discovery has found. The ID token
 * only serves to sign out: the browser presents the access token, which {@link JwtUsers} verifies as any other.
 */
final class CodeFlow implements SignInProvider {

    /** Limits the connections that anonymous requests make the node open. Each ends within the provider's timeout. */
    static final int CALLS_MAX = 32;

    /** Assumed if the provider states no lifetime, which RFC 6749 allows. */
    private static final Duration DEFAULT_LIFETIME = Duration.ofMinutes(1);

    private final JwtConfig config;
    private final ClientID clientId;
    private final Discovery discovery;
    private final ProviderKeys keys;
    private final ProviderHttp http;
    private final Predicate<JWT> isCredential;
    private final Semaphore calls = new Semaphore(CALLS_MAX);

    /** @param isCredential tests whether a JWT's claims would sign its holder in to mq */
    CodeFlow(JwtConfig config, Discovery discovery, ProviderKeys keys, ProviderHttp http, Predicate<JWT> isCredential) {
        this.config = config;
        this.clientId = new ClientID(config.clientId());
        this.discovery = discovery;
        this.keys = keys;
        this.http = http;
        this.isCredential = isCredential;
    }

    @Override
    public Optional<Client> client() {
        return discovery.metadata().map(CodeFlow::signsPeopleIn).orElse(true)
                ? Optional.of(new Client(config.issuer(), config.clientId(), config.scopes()))
                : Optional.empty();
    }

    /** Some issuers, such as Kubernetes, publish only their keys. */
    private static boolean signsPeopleIn(OIDCProviderMetadata provider) {
        return provider.getAuthorizationEndpointURI() != null && provider.getTokenEndpointURI() != null;
    }

    @Override
    public CompletableFuture<Attempt> begin(URI redirectUri) {
        return provider().thenApply(provider -> {
            State state = new State();
            CodeVerifier verifier = new CodeVerifier();
            URI url = new AuthorizationRequest.Builder(ResponseType.CODE, clientId)
                    .endpointURI(provider.getAuthorizationEndpointURI())
                    .redirectionURI(redirectUri)
                    .scope(Scope.parse(config.scopes()))
                    .state(state)
                    .codeChallenge(verifier, CodeChallengeMethod.S256)
                    .build()
                    .toURI();
            return new Attempt(url, state.getValue(), verifier.getValue());
        });
    }

    @Override
    public CompletableFuture<Tokens> redeem(String code, String codeVerifier, URI redirectUri) {
        return tokens(
                new AuthorizationCodeGrant(new AuthorizationCode(code), redirectUri, new CodeVerifier(codeVerifier)),
                null);
    }

    @Override
    public CompletableFuture<Tokens> renew(String refreshToken) {
        // Entra ID refuses a renewal that omits the scope of a resource, such as api://mq/use. Other scopes are
        // omitted,
        // because the provider may have granted fewer, and must then refuse them.
        boolean namesResource = config.scopes().stream().anyMatch(scope -> scope.contains("/"));
        return tokens(
                new RefreshTokenGrant(new RefreshToken(refreshToken)),
                namesResource ? Scope.parse(config.scopes()) : null);
    }

    /** @param scope null for the scope of the grant */
    private CompletableFuture<Tokens> tokens(AuthorizationGrant grant, Scope scope) {
        return provider()
                .thenCompose(provider -> call(new TokenRequest.Builder(provider.getTokenEndpointURI(), clientId, grant)
                        .scope(scope)
                        .build()
                        .toHTTPRequest()))
                .thenApply(CodeFlow::tokensIn);
    }

    private static Tokens tokensIn(HTTPResponse answer) {
        TokenResponse response;
        try {
            response = OIDCTokenResponseParser.parse(answer);
        } catch (ParseException | IllegalArgumentException e) {
            // The library's message may quote a token.
            throw ProviderKeys.busy("the identity provider's answer has no valid tokens");
        }
        if (!response.indicatesSuccess()) {
            throw refusal(answer.getStatusCode(), response.toErrorResponse().getErrorObject());
        }
        OIDCTokens tokens = response.toSuccessResponse().getTokens().toOIDCTokens();
        long seconds = tokens.getAccessToken().getLifetime();
        return new Tokens(
                tokens.getAccessToken().getValue(),
                seconds > 0 ? Duration.ofSeconds(seconds) : DEFAULT_LIFETIME,
                Optional.ofNullable(tokens.getRefreshToken()).map(RefreshToken::getValue),
                Optional.ofNullable(tokens.getIDTokenString()));
    }

    /** Only an OAuth error ends a session. An overloaded provider, or a proxy in front of it, does not. */
    private static BrokerException refusal(int status, ErrorObject error) {
        if (error.getCode() == null
                || error.equals(OAuth2Error.TEMPORARILY_UNAVAILABLE)
                || status == 429
                || status >= HTTPResponse.SC_SERVER_ERROR) {
            return ProviderKeys.busy("the identity provider answered with HTTP status " + status);
        }
        String text = error.getDescription() == null
                ? error.getCode()
                : "%s (%s)".formatted(error.getDescription(), error.getCode());
        return BrokerException.of(
                Reason.UNAUTHENTICATED,
                "the identity provider refused: %s; sign in again".formatted(UntrustedText.printable(text)));
    }

    @Override
    public CompletableFuture<Optional<URI>> end(
            Optional<String> refreshToken, Optional<String> idToken, URI redirectUri) {
        return provider()
                .thenCompose(provider -> revoke(provider.getRevocationEndpointURI(), refreshToken)
                        // The provider's page ends the session even if the revocation has failed.
                        .handle((answer, failure) -> Optional.ofNullable(provider.getEndSessionEndpointURI())
                                .map(page -> new LogoutRequest(
                                                page, hint(idToken), null, clientId, redirectUri, null, null)
                                        .toURI())));
    }

    private CompletableFuture<?> revoke(URI endpoint, Optional<String> refreshToken) {
        return endpoint == null || refreshToken.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : call(new TokenRevocationRequest(endpoint, clientId, new RefreshToken(refreshToken.get()))
                        .toHTTPRequest());
    }

    /**
     * Returns null instead of an ID token that mq would accept, because the hint ends up in the browser's history and in
     * logs. Without a hint, the provider may ask the user to confirm.
     */
    private JWT hint(Optional<String> idToken) {
        try {
            JWT hint = idToken.isEmpty() ? null : JWTParser.parse(idToken.get());
            return hint == null || isCredential.test(hint) ? null : hint;
        } catch (java.text.ParseException | RuntimeException e) {
            return null;
        }
    }

    private CompletableFuture<OIDCProviderMetadata> provider() {
        CompletableFuture<?> loaded =
                discovery.metadata().isPresent() ? CompletableFuture.completedFuture(null) : keys.reload();
        return loaded.handle((done, failure) -> discovery
                .metadata()
                .filter(CodeFlow::signsPeopleIn)
                .orElseThrow(() -> ProviderKeys.busy(
                        "the node cannot find the identity provider's sign-in page, and its health report says why")));
    }

    private CompletableFuture<HTTPResponse> call(HTTPRequest request) {
        if (!calls.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    ProviderKeys.busy("%d calls are already waiting for the identity provider".formatted(CALLS_MAX)));
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(http::post)
                .handle((response, failure) -> {
                    calls.release();
                    if (failure != null) {
                        throw ProviderKeys.busy("the identity provider does not answer (%s)"
                                .formatted(Failures.cause(failure).getMessage()));
                    }
                    return response;
                });
    }
}
