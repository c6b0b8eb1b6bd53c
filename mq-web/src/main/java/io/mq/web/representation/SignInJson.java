package io.mq.web.representation;

import io.mq.core.session.auth.SignInProvider;
import io.mq.web.request.Required;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON of signing in at an identity provider. */
public final class SignInJson {

    private static final String REDIRECT_URI = "The console's address, as registered at the provider";

    private SignInJson() {}

    @Schema(description = "Has no provider if people cannot sign in at one")
    public record SignInOptions(IdentityProvider provider) {

        public static SignInOptions of(SignInProvider provider) {
            return new SignInOptions(provider.client()
                    .map(client -> new IdentityProvider(client.issuer(), client.id(), client.scopes()))
                    .orElse(null));
        }
    }

    @Schema(requiredProperties = {"issuer", "clientId", "scopes"})
    public record IdentityProvider(String issuer, String clientId, List<String> scopes) {}

    @Schema(requiredProperties = "redirectUri", additionalProperties = Schema.False.class)
    public record BeginSignIn(
            @Required @Schema(description = REDIRECT_URI) String redirectUri) {}

    @Schema(requiredProperties = {"url", "state", "codeVerifier"})
    public record SignInAttempt(
            @Schema(description = "The provider's sign-in page")
            String url,

            @Schema(description = "Accept only a redirect that has this state")
            String state,

            String codeVerifier) {

        public static SignInAttempt of(SignInProvider.Attempt attempt) {
            return new SignInAttempt(attempt.url().toString(), attempt.state(), attempt.codeVerifier());
        }
    }

    @Schema(
            requiredProperties = {"code", "codeVerifier", "redirectUri"},
            additionalProperties = Schema.False.class)
    public record RedeemCode(
            @Required String code,
            @Required String codeVerifier,
            @Required @Schema(description = REDIRECT_URI) String redirectUri) {}

    @Schema(requiredProperties = "refreshToken", additionalProperties = Schema.False.class)
    public record RenewSignIn(@Required String refreshToken) {}

    @Schema(requiredProperties = {"accessToken", "expiresInSeconds"})
    public record ProviderTokens(String accessToken, long expiresInSeconds, String refreshToken, String idToken) {

        public static ProviderTokens of(SignInProvider.Tokens tokens) {
            return new ProviderTokens(
                    tokens.accessToken(),
                    tokens.lifetime().toSeconds(),
                    tokens.refreshToken().orElse(null),
                    tokens.idToken().orElse(null));
        }
    }

    @Schema(requiredProperties = "redirectUri", additionalProperties = Schema.False.class)
    public record EndSignIn(
            String refreshToken,
            String idToken,
            @Required @Schema(description = REDIRECT_URI) String redirectUri) {}

    @Schema
    public record SignOutPage(
            @Schema(description = "Absent if the provider has no sign-out page")
            String url) {}
}
