package io.mq.cli.node;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Gets tokens by the device authorization grant (RFC 8628): the user confirms a code in any browser. */
final class DeviceFlow {

    /** RFC 8628, section 3.5. */
    private static final Duration SLOW_DOWN = Duration.ofSeconds(5);

    /** Keeps a provider that states an interval of 0 from being flooded. */
    private static final long INTERVAL_MILLIS_MIN = 100;

    private final ProviderClient client;
    private final AuthorizationServerMetadata metadata;
    private final Provider provider;

    /**
     * Reads the provider's discovery document.
     *
     * @param offer the node's description of its provider
     */
    static DeviceFlow discover(ProviderClient client, Json offer) {
        String issuer = offer.text("issuer");
        try {
            URI document = ProviderClient.requirePrivate(
                    URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration"));
            String body = client.send(new HTTPRequest(HTTPRequest.Method.GET, document))
                    .getBody();
            return new DeviceFlow(client, AuthorizationServerMetadata.parse(body), offer);
        } catch (ParseException | IllegalArgumentException e) {
            throw ExitException.failed(
                    "the provider %s has no valid discovery document (%s); check the node's mq.access.jwt.issuer"
                            .formatted(
                                    ProviderClient.quote(issuer),
                                    ProviderClient.quote(String.valueOf(e.getMessage()))));
        }
    }

    private DeviceFlow(ProviderClient client, AuthorizationServerMetadata metadata, Json offer) throws ParseException {
        String issuer = offer.text("issuer");
        if (!metadata.getIssuer().getValue().equals(issuer)) {
            throw new ParseException("it names the issuer " + metadata.getIssuer());
        }
        if (metadata.getDeviceAuthorizationEndpointURI() == null || metadata.getTokenEndpointURI() == null) {
            throw ExitException.failed(
                    "the provider %s does not offer the device flow; create an API token in the console, and use --token-file"
                            .formatted(issuer));
        }
        this.client = client;
        this.metadata = metadata;
        this.provider = new Provider(
                issuer,
                new ClientID(offer.text("clientId")).getValue(),
                offer.texts("scopes"),
                ProviderClient.requirePrivate(metadata.getTokenEndpointURI()),
                Optional.ofNullable(metadata.getRevocationEndpointURI()));
    }

    Provider provider() {
        return provider;
    }

    /**
     * Shows the code, and waits for the user's decision.
     *
     * @param pause waits for the given time, or throws if the command is stopped
     */
    Tokens run(Consumer<String> user, Consumer<Duration> pause) {
        ClientID clientId = new ClientID(provider.clientId());
        var request = new DeviceAuthorizationRequest.Builder(clientId)
                .endpointURI(ProviderClient.requirePrivate(metadata.getDeviceAuthorizationEndpointURI()))
                .scope(Scope.parse(provider.scopes()));
        // RFC 8628 has no PKCE, but Keycloak demands it of a client that uses it in the browser.
        CodeVerifier verifier = new CodeVerifier();
        boolean hasPkce = Objects.requireNonNullElse(metadata.getCodeChallengeMethods(), List.of())
                .contains(CodeChallengeMethod.S256);
        if (hasPkce) {
            String challenge =
                    CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
            request.customParameter("code_challenge", challenge).customParameter("code_challenge_method", "S256");
        }
        DeviceAuthorizationSuccessResponse code = authorize(request.build());
        URI page = Objects.requireNonNullElse(code.getVerificationURIComplete(), code.getVerificationURI());
        user.accept("To sign in, open " + ProviderClient.requirePrivate(page).toASCIIString());
        user.accept("and enter or confirm the code "
                + ProviderClient.quote(code.getUserCode().getValue()));
        var poll =
                new TokenRequest.Builder(provider.tokenEndpoint(), clientId, new DeviceCodeGrant(code.getDeviceCode()));
        if (hasPkce) {
            poll.customParameter("code_verifier", verifier.getValue());
        }
        return await(poll.build(), code, user, pause);
    }

    private DeviceAuthorizationSuccessResponse authorize(DeviceAuthorizationRequest request) {
        try {
            return DeviceAuthorizationSuccessResponse.parse(client.send(request.toHTTPRequest()));
        } catch (ProviderClient.Refusal e) {
            throw e.withOutcome(
                    "there, '%s' must be a public client that may use the device authorization grant and the scopes %s"
                            .formatted(provider.clientId(), provider.scopes()));
        } catch (ParseException | IllegalArgumentException e) {
            throw ExitException.failed(
                    "the provider at %s sent no valid device code".formatted(request.getEndpointURI()));
        }
    }

    private Tokens await(
            TokenRequest poll,
            DeviceAuthorizationSuccessResponse code,
            Consumer<String> user,
            Consumer<Duration> pause) {
        Duration interval = Duration.ofMillis(Math.max(code.getInterval() * 1000, INTERVAL_MILLIS_MIN));
        Duration left = Duration.ofSeconds(code.getLifetime());
        boolean hasWarned = false;
        while (left.compareTo(interval) >= 0) {
            pause.accept(interval);
            left = left.minus(interval);
            try {
                return client.tokens(poll);
            } catch (UnavailableException e) {
                if (!hasWarned) {
                    user.accept("Still waiting, but " + e.getMessage());
                }
                hasWarned = true;
                interval = interval.plus(SLOW_DOWN);
            } catch (ProviderClient.Refusal e) {
                switch (e.code) {
                    case "authorization_pending" -> {}
                    case "slow_down" -> interval = interval.plus(SLOW_DOWN);
                    case "expired_token" -> left = Duration.ZERO;
                    case "access_denied" -> throw ExitException.failed("the sign-in was denied (" + e.reason + ")");
                    default -> throw e;
                }
            }
        }
        throw ExitException.failed("the code has expired; run 'mq login' again");
    }
}
