package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.common.contenttype.ContentType;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.BearerAccessToken;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.token.Token;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.HttpStatus;

/**
 * Sends requests to a single sign-on provider. A refusal becomes a {@link Refusal}, and a failure that may pass an
 * {@link UnavailableException}. Loading the OAuth library takes time, so commands use this class only to get a token.
 */
final class ProviderClient {

    /** Other commands wait for a renewal, so it must end well within {@link ContextLock}'s limit. */
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Far more than a discovery document or a token with hundreds of groups. */
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    private static final int QUOTED_BYTES_MAX = 300;

    /** Assumed if the provider does not state one. It is the shortest default among common providers. */
    private static final long DEFAULT_LIFETIME_SECONDS = 300;

    private final Optional<Path> providerAuthorities;
    private final Optional<Path> nodeAuthorities;
    private SSLSocketFactory tls;

    /** An OAuth error response. */
    static final class Refusal extends ExitException {

        final String code;

        /** The code with the provider's description. */
        final String reason;

        private Refusal(String code, String reason) {
            super("the provider refused the request (" + reason + ")");
            this.code = code;
            this.reason = reason;
        }
    }

    /** Without CAs of its own, the provider needs a certificate from Java's trust store or from the node's CAs. */
    ProviderClient(Optional<Path> providerAuthorities, Optional<Path> nodeAuthorities) {
        this.providerAuthorities = providerAuthorities;
        this.nodeAuthorities = nodeAuthorities;
    }

    Tokens renew(Provider provider, String refreshToken) {
        // Entra ID refuses a renewal that omits the scope of a resource, such as api://mq/use. Other scopes are
        // omitted,
        // because the provider may have granted fewer, and must then refuse them.
        boolean namesResource = provider.scopes().stream().anyMatch(scope -> scope.contains("/"));
        Tokens next = tokens(new TokenRequest.Builder(
                        provider.tokenEndpoint(),
                        new ClientID(provider.clientId()),
                        new RefreshTokenGrant(new RefreshToken(refreshToken)))
                .scope(namesResource ? Scope.parse(provider.scopes()) : null)
                .build());
        // A provider that does not rotate refresh tokens may leave it out.
        return new Tokens(
                next.access(),
                Optional.of(next.refresh().orElse(refreshToken)),
                next.obtainedMillis(),
                next.lifetimeMillis());
    }

    void revoke(URI endpoint, String clientId, Tokens tokens) {
        Token token =
                tokens.refresh().<Token>map(RefreshToken::new).orElseGet(() -> new BearerAccessToken(tokens.access()));
        var _ = send(new TokenRevocationRequest(endpoint, new ClientID(clientId), token).toHTTPRequest());
    }

    Tokens tokens(TokenRequest request) {
        long nowMillis = System.currentTimeMillis();
        HTTPResponse response = send(request.toHTTPRequest());
        try {
            var issued = TokenResponse.parse(response).toSuccessResponse().getTokens();
            String access = issued.getAccessToken().getValue();
            long lifetime = issued.getAccessToken().getLifetime();
            if (access.matches("[!-~]+")) {
                return new Tokens(
                        access,
                        Optional.ofNullable(issued.getRefreshToken()).map(Token::getValue),
                        nowMillis,
                        TimeUnit.SECONDS.toMillis(lifetime > 0 ? lifetime : DEFAULT_LIFETIME_SECONDS));
            }
        } catch (ParseException | IllegalArgumentException e) {
            // Reported below. The parser's message could quote a token.
        }
        throw new UnavailableException("the provider at %s sent no valid token".formatted(request.getEndpointURI()));
    }

    /** Returns a response with status 200. Redirects are not followed, because they could take a token elsewhere. */
    HTTPResponse send(HTTPRequest request) {
        URI address = request.getURI();
        if (Target.hasTls(requirePrivate(address))) {
            request.setSSLSocketFactory(tls());
        }
        request.setFollowRedirects(false);
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setAccept("application/json");
        request.setHeader("User-Agent", HttpTransport.USER_AGENT);
        HTTPResponse response;
        try {
            response = read(request.toHttpURLConnection());
        } catch (IOException e) {
            throw e.getCause() instanceof CertificateException
                    ? ExitException.failed(
                            "the certificate of the provider at %s is not trusted: %s; name its CA with 'mq login --provider-ca FILE'"
                                    .formatted(address, e.getMessage()))
                    : new UnavailableException("the provider at %s is unreachable (%s); try again later"
                            .formatted(address, quote(e.toString())));
        }
        int status = response.getStatusCode();
        if (status == HTTPResponse.SC_OK) {
            return response;
        }
        ErrorObject error = ErrorObject.parse(response);
        if (error.getCode() == null
                || error.equals(OAuth2Error.TEMPORARILY_UNAVAILABLE)
                || status == HttpStatus.SC_TOO_MANY_REQUESTS
                || status < HTTPResponse.SC_BAD_REQUEST
                || status >= HTTPResponse.SC_SERVER_ERROR) {
            throw new UnavailableException("the provider at %s answered with HTTP %s".formatted(address, status));
        }
        String description = error.getDescription() == null ? "" : ": " + error.getDescription();
        throw new Refusal(error.getCode(), quote(error.getCode() + description));
    }

    /** The library's own {@code send} would read a response of any size. */
    private static HTTPResponse read(HttpURLConnection connection) throws IOException {
        try {
            HTTPResponse response = new HTTPResponse(connection.getResponseCode());
            response.setEntityContentType(ContentType.APPLICATION_JSON);
            InputStream body = response.getStatusCode() < HTTPResponse.SC_BAD_REQUEST
                    ? connection.getInputStream()
                    : connection.getErrorStream();
            response.setBody(body == null ? "" : new String(body.readNBytes(RESPONSE_BYTES_MAX), UTF_8));
            return response;
        } finally {
            connection.disconnect();
        }
    }

    private SSLSocketFactory tls() {
        if (tls == null) {
            tls = providerAuthorities
                    .map(pem -> TrustedAuthorities.context("--provider-ca", pem, false))
                    .or(() -> nodeAuthorities.map(pem -> TrustedAuthorities.context("--ca", pem, true)))
                    .map(context -> context.getSocketFactory())
                    .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        }
        return tls;
    }

    static URI requirePrivate(URI address) {
        if (address.getHost() == null || !address.toString().matches("(?i)https?://.*") || !Target.isPrivate(address)) {
            throw ExitException.failed("the provider's address %s must use https; only loopback addresses may use http"
                    .formatted(quote(address.toString())));
        }
        return address;
    }

    /** Shortens a provider's text. The shell escapes control characters when it prints the text. */
    static String quote(String text) {
        return PlainText.preview(text.getBytes(UTF_8), QUOTED_BYTES_MAX);
    }
}
