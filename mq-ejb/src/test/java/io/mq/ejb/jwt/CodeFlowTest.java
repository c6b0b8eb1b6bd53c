package io.mq.ejb.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.nimbusds.oauth2.sdk.util.URLUtils;
import io.mq.core.config.Configuration;
import io.mq.core.config.ProcessSource;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.auth.SignInProvider;
import io.mq.core.session.auth.SignInProvider.Attempt;
import io.mq.core.session.auth.SignInProvider.Client;
import io.mq.core.session.auth.SignInProvider.Tokens;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests discovery and the authorization code flow. */
@Timeout(60)
class CodeFlowTest {

    private static final URI CONSOLE = URI.create("https://mq.invalid/base/");
    private static final String WELL_KNOWN = "/.well-known/openid-configuration";
    private static final String DOCUMENT = """
            {'issuer': 'ISSUER', 'subject_types_supported': ['public'], 'jwks_uri': 'ISSUER/keys',
             'authorization_endpoint': 'ISSUER/authorize', 'token_endpoint': 'ISSUER/token',
             'revocation_endpoint': 'ISSUER/revoke', 'end_session_endpoint': 'ISSUER/sign-out'}""";
    private static final String TOKENS =
            "{'token_type': 'Bearer', 'access_token': 'a', 'expires_in': 300, 'refresh_token': 'r'}";

    @TempDir
    private Path directory;

    private PublicJsonWebKey key;
    private MockProvider mock;
    private JwtUsers users;

    @BeforeEach
    void startProvider() throws Exception {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        mock = new MockProvider(Files.writeString(
                directory.resolve("keys.json"), new JsonWebKeySet(key).toJson(OutputControlLevel.PUBLIC_ONLY)));
        mock.answer(WELL_KNOWN, 200, DOCUMENT);
        mock.answer("/token", 200, TOKENS);
    }

    @AfterEach
    void stop() {
        if (users != null) {
            users.close();
        }
        mock.close();
    }

    private static Configuration configuration(Map<String, String> settings) {
        return ProcessSource.readIsolated(settings, Map.of());
    }

    private SignInProvider start() {
        return start(Map.of("mq.access.jwt.issuer", mock.issuer()));
    }

    private SignInProvider start(Map<String, String> settings) {
        users = JwtUsers.start(
                JwtConfig.from(configuration(settings)).orElseThrow(),
                new ProviderHttp(Optional.empty(), Duration.ofSeconds(30)),
                Duration.ofMillis(50),
                ExternalUsers.NONE,
                InstantSource.system());
        return users.provider();
    }

    private String jwt(String audience, int minutes) throws Exception {
        return jwt(audience, minutes, "Bearer");
    }

    private String jwt(String audience, int minutes, String type) throws Exception {
        JwtClaims claims = new JwtClaims();
        claims.setClaim("typ", type);
        claims.setIssuer(mock.issuer());
        claims.setAudience(audience);
        claims.setSubject("zoe");
        claims.setExpirationTimeMinutesInTheFuture(minutes);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
        signature.setKey(key.getPrivateKey());
        return signature.getCompactSerialization();
    }

    private static BrokerException refusalOf(CompletableFuture<?> call) {
        return (BrokerException) Failures.cause(catchThrowable(call::join));
    }

    @Test
    void issuerAloneFindsTheKeys() throws Exception {
        assertThat(start().client()).contains(new Client(mock.issuer(), "mq", List.of("openid", "profile")));

        assertThat(users.verify(jwt("mq", 5)).join()).isInstanceOf(Identity.Named.class);
        assertThatThrownBy(() -> users.verify(jwt("other", 5)).join()).hasMessageContaining("audience");
    }

    @Test
    void configuredKeysReplaceDiscovery() throws Exception {
        SignInProvider provider = start(Map.of(
                "mq.access.jwt.issuer",
                mock.issuer(),
                "mq.access.jwt.keys",
                mock.uri().toString()));

        assertThat(users.verify(jwt("mq", 5)).join()).isInstanceOf(Identity.Named.class);
        assertThat(provider.client()).isEmpty();
        assertThat(mock.received(WELL_KNOWN)).isNull();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            mq.access.jwt.issuer, company,                   is not an https URL
            mq.access.jwt.issuer, http://sso.invalid,        is not an https URL
            mq.access.jwt.issuer, https://sso.invalid/?a=b,  is not an https URL
            mq.access.jwt.keys,   keys.json,                 mq.access.jwt.issuer is missing
            mq.access.jwt.roles,  ops=admin,                 mq.access.jwt.issuer is missing
            """)
    void unusableIssuerStopsTheStart(String setting, String value, String complaint) {
        assertThatThrownBy(() -> JwtConfig.from(configuration(Map.of(setting, value))))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(complaint);
    }

    @Test
    void authorityWithoutACertificateStopsTheStart() {
        Configuration settings = configuration(Map.of(
                "mq.access.jwt.issuer",
                mock.issuer(),
                "mq.access.jwt.authority",
                directory.resolve("keys.json").toString()));

        assertThatThrownBy(() -> JwtUsers.from(settings, ExternalUsers.NONE))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("mq.access.jwt.authority", "no trusted certificate");
    }

    @Test
    void providerThatIsDownAtTheStartIsReportedAndRetried() {
        mock.answer(WELL_KNOWN, 503, "down");
        SignInProvider provider = start();

        assertThat(refusalOf(provider.begin(CONSOLE)).reason()).isEqualTo(Reason.BROKER_BUSY);
        assertThat(users.problems()).singleElement().asString().contains("mq.access.jwt.issuer", "HTTP status 503");
        assertThat(provider.client()).isPresent();

        mock.answer(WELL_KNOWN, 200, DOCUMENT);
        assertThat(provider.begin(CONSOLE).join().url()).hasPath("/authorize");
        await().until(users::problems, List::isEmpty);
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            'ISSUER',         'ISSUER/',            must equal mq.access.jwt.issuer
            ISSUER/keys,      file:///keys.json,    is not an https URL
            ISSUER/authorize, javascript:alert(1),  is not an https URL
            ISSUER/sign-out,  http://sso.invalid/,  is not an https URL
            {,                <html>,               not an OpenID Connect configuration
            """)
    void untrustworthyDocumentIsNotUsed(String right, String wrong, String complaint) {
        mock.answer(WELL_KNOWN, 200, DOCUMENT.replace(right, wrong));

        assertThat(refusalOf(start().begin(CONSOLE)).reason()).isEqualTo(Reason.BROKER_BUSY);
        assertThat(users.problems()).singleElement().asString().contains(complaint);
        assertThat(mock.received("/keys")).isNull();
    }

    @Test
    void issuerWithOnlyKeysOffersNoSignIn() throws Exception {
        mock.answer(
                WELL_KNOWN,
                200,
                "{'issuer': 'ISSUER', 'subject_types_supported': ['public'], 'jwks_uri': 'ISSUER/keys'}");
        SignInProvider provider = start();

        assertThat(users.verify(jwt("mq", 5)).join()).isInstanceOf(Identity.Named.class);
        assertThat(provider.client()).isEmpty();
    }

    @Test
    void codeIsRedeemedWithTheVerifierOfItsChallenge() throws Exception {
        SignInProvider provider = start();
        Attempt attempt = provider.begin(CONSOLE).join();
        byte[] hash = MessageDigest.getInstance("SHA-256")
                .digest(attempt.codeVerifier().getBytes(StandardCharsets.US_ASCII));

        assertThat(attempt.url())
                .hasParameter("response_type", "code")
                .hasParameter("redirect_uri", CONSOLE.toString())
                .hasParameter("state", attempt.state())
                .hasParameter("code_challenge_method", "S256")
                .hasParameter(
                        "code_challenge",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
        assertThat(provider.redeem("c&d", attempt.codeVerifier(), CONSOLE).join())
                .isEqualTo(new Tokens("a", Duration.ofMinutes(5), Optional.of("r"), Optional.empty()));
        assertThat(URLUtils.parseParameters(mock.received("/token")))
                .containsEntry("client_id", List.of("mq"))
                .containsEntry("code", List.of("c&d"))
                .containsEntry("code_verifier", List.of(attempt.codeVerifier()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            400 | {'error': 'invalid_grant', 'error_description': 'User disabled'} | UNAUTHENTICATED | User disabled
            503 | {'error': 'temporarily_unavailable'}                             | BROKER_BUSY     | status 503
            400 | {'error': 'temporarily_unavailable'}                             | BROKER_BUSY     | status 400
            429 | {'error': 'too_many_requests'}                                   | BROKER_BUSY     | status 429
            403 | <html>                                                           | BROKER_BUSY     | status 403
            200 | <html>                                                           | BROKER_BUSY     | no valid tokens
            """)
    void onlyTheProvidersRefusalEndsASession(int status, String answer, Reason reason, String text) {
        mock.answer("/token", status, answer);

        BrokerException refusal = refusalOf(start().renew("r"));

        assertThat(refusal.reason()).isEqualTo(reason);
        assertThat(refusal).hasMessageContaining(text);
    }

    @ParameterizedTest
    @CsvSource({"openid api://mq/use, true", "openid profile, false"})
    void renewalRepeatsTheScopesOnlyIfOneNamesAResource(String scopes, boolean isRepeated) {
        start(Map.of("mq.access.jwt.issuer", mock.issuer(), "mq.access.jwt.scopes", scopes))
                .renew("r")
                .join();

        assertThat(URLUtils.parseParameters(mock.received("/token")).get("scope"))
                .isEqualTo(isRepeated ? List.of(scopes) : null);
    }

    @Test
    void callsToASlowProviderAreLimited() {
        SignInProvider provider = start();
        provider.begin(CONSOLE).join();
        CompletableFuture<Void> resume = mock.stallAll();
        var waiting = Stream.generate(() -> provider.renew("r"))
                .limit(CodeFlow.CALLS_MAX)
                .toList();

        assertThat(refusalOf(provider.renew("r"))).hasMessageContaining("already waiting");

        resume.complete(null);
        waiting.forEach(CompletableFuture::join);
        assertThat(provider.renew("r").join().accessToken()).isEqualTo("a");
    }

    @Test
    void signOutRevokesAndPutsNoCredentialsIntoTheUrl() throws Exception {
        SignInProvider provider = start();
        String expired = jwt("mq", -5);

        assertThat(provider.end(Optional.of("r"), Optional.of(jwt("mq", 5)), CONSOLE)
                        .join()
                        .orElseThrow())
                .hasPath("/sign-out")
                .hasParameter("client_id", "mq")
                .hasParameter("post_logout_redirect_uri", CONSOLE.toString())
                .hasNoParameter("id_token_hint");
        assertThat(mock.received("/revoke")).contains("token=r");
        assertThat(provider.end(Optional.empty(), Optional.of(expired), CONSOLE)
                        .join()
                        .orElseThrow())
                .hasParameter("id_token_hint", expired);
    }

    @Test
    void idTokenOfKeycloakOnlyServesToSignOut() throws Exception {
        SignInProvider provider = start();
        String idToken = jwt("mq", 5, "ID");

        assertThat(provider.end(Optional.empty(), Optional.of(idToken), CONSOLE)
                        .join()
                        .orElseThrow())
                .hasParameter("id_token_hint", idToken);
        assertThat(catchThrowable(() -> users.verify(idToken).join())).hasMessageContaining("is an ID token");
    }
}
