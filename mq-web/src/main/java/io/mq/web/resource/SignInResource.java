package io.mq.web.resource;

import io.mq.core.session.auth.SignInProvider;
import io.mq.web.representation.SignInJson.BeginSignIn;
import io.mq.web.representation.SignInJson.EndSignIn;
import io.mq.web.representation.SignInJson.ProviderTokens;
import io.mq.web.representation.SignInJson.RedeemCode;
import io.mq.web.representation.SignInJson.RenewSignIn;
import io.mq.web.representation.SignInJson.SignInAttempt;
import io.mq.web.representation.SignInJson.SignInOptions;
import io.mq.web.representation.SignInJson.SignOutPage;
import io.mq.web.request.BasePaths;
import io.mq.web.request.Field;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Signs people in at the identity provider. These requests need no credentials. */
@Path("access/sign-in")
@RequestScoped
@Produces(MediaType.APPLICATION_JSON)
public class SignInResource {

    private static final Pattern PATHS = Pattern.compile("/access/sign-in(/(begin|redeem|renew|end))?");

    /** The characters of codes and tokens (RFC 6749, appendix A), up to the size of a body without credentials. */
    private static final Pattern SECRET = Pattern.compile("[!-~][ -~]{0,15999}");

    /** RFC 7636, section 4.1. */
    private static final Pattern CODE_VERIFIER = Pattern.compile("[\\w.~-]{43,128}");

    private static final Pattern REDIRECT_URI = Pattern.compile("https?://[^#]{1,2000}");

    @Inject
    private SignInProvider provider;

    @Inject
    private Responder responder;

    public static boolean serves(HttpServletRequest request) {
        return request.getServletPath().equals(BasePaths.API)
                && request.getPathInfo() != null
                && PATHS.matcher(request.getPathInfo()).matches();
    }

    @GET
    public SignInOptions options() {
        return SignInOptions.of(provider);
    }

    @POST
    @Path("begin")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<SignInAttempt> begin(BeginSignIn request) {
        return responder.of(provider.begin(redirectUri(request.redirectUri())), SignInAttempt::of);
    }

    @POST
    @Path("redeem")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<ProviderTokens> redeem(RedeemCode request) {
        if (!CODE_VERIFIER.matcher(request.codeVerifier()).matches()) {
            throw Field.invalid("codeVerifier", "must be the value that access/sign-in/begin returned");
        }
        return responder.of(
                provider.redeem(
                        secret("code", request.code()), request.codeVerifier(), redirectUri(request.redirectUri())),
                ProviderTokens::of);
    }

    @POST
    @Path("renew")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<ProviderTokens> renew(RenewSignIn request) {
        return responder.of(provider.renew(secret("refreshToken", request.refreshToken())), ProviderTokens::of);
    }

    @POST
    @Path("end")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<SignOutPage> end(EndSignIn request) {
        return responder.of(
                provider.end(
                        Optional.ofNullable(request.refreshToken()).map(token -> secret("refreshToken", token)),
                        Optional.ofNullable(request.idToken()).map(token -> secret("idToken", token)),
                        redirectUri(request.redirectUri())),
                page -> new SignOutPage(page.map(URI::toString).orElse(null)));
    }

    private static String secret(String field, String value) {
        if (!SECRET.matcher(value).matches()) {
            throw Field.invalid(field, "must have 1 to 16,000 ASCII characters, as the provider issued it");
        }
        return value;
    }

    private static URI redirectUri(String text) {
        try {
            if (REDIRECT_URI.matcher(text).matches()) {
                return new URI(text);
            }
        } catch (URISyntaxException e) {
            // Fall through: a malformed URL gets the same error as one of another scheme.
        }
        throw Field.invalid("redirectUri", "must be an http or https URL of up to 2,000 characters, without '#'");
    }
}
