package io.mq.ejb.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.Caller;
import io.mq.core.config.RoleMapping;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests JWT authentication. The tokens are created with jose4j, which is independent of the library that verifies them.
 */
@Timeout(60)
class JwtUsersTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /**
     * The timeout for loading the keys. It is generous, so that only a deliberately stalled response times out, even on
     * a busy machine.
     */
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(10);

    private static PublicJsonWebKey rsa;
    private static PublicJsonWebKey ec;
    private static PublicJsonWebKey weak;

    @TempDir
    private Path directory;

    private Path file;
    private JwtUsers users;

    @BeforeAll
    static void makeKeys() throws Exception {
        rsa = named("rsa", RsaJwkGenerator.generateJwk(2048));
        ec = named("ec", EcJwkGenerator.generateJwk(EllipticCurves.P256));
        weak = named("weak", RsaJwkGenerator.generateJwk(1024));
    }

    private static PublicJsonWebKey named(String id, PublicJsonWebKey key) {
        key.setKeyId(id);
        return key;
    }

    @BeforeEach
    void start() throws Exception {
        file = directory.resolve("keys.json");
        publish(rsa);
        use(file.toUri(), "realm_access.roles");
    }

    private void use(URI keys, String rolesClaim) {
        if (users != null) {
            users.close();
        }
        RoleMapping roles = RoleMapping.parse("""
                publisher=publisher, consumer=consumer, read:orders=read:orders, viewer=viewer, shop=shop,
                "cn=mq,ou=groups"=operator, Shop Team=shop, Shop Team=viewer""");
        users = JwtUsers.start(
                new JwtConfig(
                        Optional.of(keys),
                        "https://sso",
                        "mq",
                        List.of("openid"),
                        "mq",
                        "preferred_username",
                        rolesClaim,
                        roles),
                new ProviderHttp(Optional.empty(), LOAD_TIMEOUT),
                Duration.ofMillis(50),
                ExternalUsers.NONE,
                () -> NOW);
        await().atMost(LOAD_TIMEOUT.multipliedBy(3))
                .until(() -> !users.keys().current().keys().isEmpty());
    }

    @AfterEach
    void stop() {
        users.close();
    }

    private void publish(JsonWebKey... keys) throws Exception {
        Files.writeString(file, new JsonWebKeySet(keys).toJson(OutputControlLevel.PUBLIC_ONLY));
    }

    private static JwtClaims claims() {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer("https://sso");
        claims.setAudience("others", "mq");
        claims.setExpirationTime(NumericDate.fromSeconds(NOW.getEpochSecond() + 60));
        claims.setClaim("preferred_username", "zoë");
        claims.setClaim(
                "realm_access", Map.of("roles", List.of("publisher", "consumer", "read:orders", "not,one", "*")));
        return claims;
    }

    @SuppressWarnings("ReferenceEquality") // The keys are constants.
    private static String token(PublicJsonWebKey key, Consumer<JwtClaims> change) throws Exception {
        String algorithm = key == ec
                ? AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256
                : AlgorithmIdentifiers.RSA_USING_SHA256;
        JwtClaims claims = claims();
        change.accept(claims);
        return sign(claims, algorithm, key.getPrivateKey(), key.getKeyId());
    }

    private static String sign(JwtClaims claims, String algorithm, java.security.Key key, String id) throws Exception {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        signature.setDoKeyValidation(false);
        signature.setKey(key);
        signature.setKeyIdHeaderValue(id);
        return signature.getCompactSerialization();
    }

    private Caller caller(String token) {
        return users.verify(token).join().caller(new AccessPolicy(), NOW).orElseThrow();
    }

    private BrokerException refusalOf(String token) {
        return (BrokerException) Failures.cause(catchThrowable(() -> caller(token)));
    }

    private void assertRefused(String token, String text) {
        BrokerException refusal = refusalOf(token);
        assertThat(refusal.reason()).isEqualTo(Reason.UNAUTHENTICATED);
        assertThat(refusal).hasMessageContaining(text).hasMessageNotContaining(token);
    }

    @Test
    void tokenProvidesUserAndRoles() throws Exception {
        Caller caller = caller(token(rsa, claims -> {}));

        assertThat(caller.name()).isEqualTo("zoë");
        assertThat(caller.roles()).containsExactlyInAnyOrder("publisher", "consumer", "read:orders");
    }

    @Test
    void onlyMappedRolesGrantButAllAttractDenyRules() throws Exception {
        List<String> roles = List.of("admin", "Shop Team", "cn=mq,ou=groups");
        Caller caller = caller(token(rsa, claims -> claims.setClaim("realm_access", Map.of("roles", roles))));

        assertThat(caller.roles()).containsExactlyInAnyOrder("shop", "viewer", "operator");
        assertThat(caller.denyOnlyRoles()).containsExactlyInAnyOrder("admin", "Shop Team");
    }

    @Test
    void stringOfRolesHasWordsUnlessItIsMappedAsAWhole() throws Exception {
        use(file.toUri(), "roles");

        assertThat(caller(token(rsa, claims -> claims.setClaim("roles", "admin viewer")))
                        .roles())
                .containsExactly("viewer");
        assertThat(caller(token(rsa, claims -> claims.setClaim("roles", "Shop Team")))
                        .roles())
                .containsExactlyInAnyOrder("shop", "viewer");
    }

    @Test
    void claimNameMayContainDots() throws Exception {
        String token = token(rsa, claims -> {
            claims.setStringListClaim("https://example.com/roles", "viewer");
            claims.setClaim("kubernetes.io", Map.of("namespace", "shop"));
        });

        use(file.toUri(), "https://example.com/roles");
        assertThat(caller(token).roles()).containsExactly("viewer");
        use(file.toUri(), "kubernetes.io.namespace");
        assertThat(caller(token).roles()).containsExactly("shop");
    }

    @Test
    void userNameMayContainColons() throws Exception {
        String name = "system:serviceaccount:shop:worker";

        assertThat(caller(token(rsa, claims -> claims.setClaim("preferred_username", name)))
                        .name())
                .isEqualTo(name);
    }

    @Test
    void tokenWithoutAKeyIdSurvivesARotation() throws Exception {
        PublicJsonWebKey next = named("next", RsaJwkGenerator.generateJwk(2048));
        publish(rsa, next);

        assertThat(caller(sign(claims(), AlgorithmIdentifiers.RSA_USING_SHA256, next.getPrivateKey(), null))
                        .name())
                .isEqualTo("zoë");
    }

    @Test
    void parallelCallsWithANewKeyShareOneLoad() throws Exception {
        try (MockProvider provider = new MockProvider(file)) {
            use(provider.uri(), "roles");
            publish(rsa, ec);
            String token = token(ec, claims -> {});
            CompletableFuture<Void> resume = provider.stall();

            var calls = Stream.generate(() -> users.verify(token)).limit(8).toList();
            assertThat(caller(token(rsa, claims -> {})).name()).isEqualTo("zoë");
            resume.complete(null);

            assertThat(calls).allSatisfy(call -> assertThat(call.join()).isInstanceOf(Identity.Named.class));
            assertThat(provider.requests()).isEqualTo(2);
        }
    }

    @Test
    void newKeyIsFoundAfterTokensWithUnknownKeys() throws Exception {
        String token = token(ec, claims -> {});
        for (int i = 0; i < 5; i++) {
            assertRefused(token, "does not use");
        }
        publish(ec);

        assertThat(caller(token).name()).isEqualTo("zoë");
    }

    @Test
    @Tag("slow")
    void keyReloadRecoversFromStalledOrOversizedResponse() throws Exception {
        try (MockProvider provider = new MockProvider(file)) {
            use(provider.uri(), "roles");
            String token = token(ec, claims -> {});
            var _ = provider.stall();
            assertThat(refusalOf(token).reason()).isEqualTo(Reason.BROKER_BUSY);
            assertThat(users.problems()).singleElement().asString().contains("no complete response");

            Files.writeString(file, " ".repeat(2 << 20));
            assertThat(refusalOf(token).reason()).isEqualTo(Reason.BROKER_BUSY);
            assertThat(users.problems()).singleElement().asString().contains("more than 1048576 bytes");

            publish(ec);
            assertThat(caller(token).name()).isEqualTo("zoë");
            assertThat(users.problems()).isEmpty();
        }
    }

    @Test
    void rejectsTokenWithWrongIssuerAudienceOrUser() throws Exception {
        assertRefused(token(rsa, claims -> claims.setIssuer("https://other")), "issuer");
        assertRefused(token(rsa, claims -> claims.setAudience("others")), "audience");
        assertRefused(token(rsa, claims -> claims.unsetClaim("preferred_username")), "no user");
        assertRefused(token(rsa, claims -> claims.setStringClaim("preferred_username", "a\nb")), "invalid user name");
    }

    @Test
    void rejectsExpiredNotYetValidOrNonExpiringToken() throws Exception {
        long now = NOW.getEpochSecond();
        assertRefused(token(rsa, claims -> claims.setExpirationTime(NumericDate.fromSeconds(now - 60))), "has expired");
        assertRefused(token(rsa, claims -> claims.setNotBefore(NumericDate.fromSeconds(now + 60))), "not valid yet");
        assertRefused(token(rsa, claims -> claims.unsetClaim("exp")), "no expiry time");
    }

    @Test
    void rejectsTamperedToken() throws Exception {
        String[] parts = token(rsa, claims -> {}).split("\\.");
        JwtClaims other = claims();
        other.setStringClaim("preferred_username", "admin");
        String payload = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(other.toJson().getBytes(StandardCharsets.UTF_8));

        assertRefused(parts[0] + "." + payload + "." + parts[2], "signature");
    }

    @Test
    void tokenWithoutASignatureIsRefused() throws Exception {
        assertRefused(sign(claims(), AlgorithmIdentifiers.NONE, null, "rsa"), "nor a signed JWT");
        assertRefused("x.y.z", "nor a signed JWT");
        // This token's header is the JSON value null.
        assertRefused("bnVsbA.e30.eA", "nor a signed JWT");
    }

    /** Anyone could forge tokens if the public key were accepted as an HMAC secret. */
    @Test
    void tokenSignedWithThePublicKeyAsASecretIsRefused() throws Exception {
        HmacKey secret = new HmacKey(rsa.getPublicKey().getEncoded());

        assertRefused(sign(claims(), AlgorithmIdentifiers.HMAC_SHA256, secret, "rsa"), "does not use");
    }

    @Test
    void tokenWithUnknownKeyTriggersKeyReload() throws Exception {
        publish(ec, weak);
        String token = token(ec, claims -> {});

        assertThat(caller(token).name()).isEqualTo("zoë");

        assertRefused(token(rsa, claims -> {}), "does not use");
        assertRefused(token(weak, claims -> {}), "does not use");
    }

    @Test
    void invalidKeySetIsReportedAndPreviousKeysStayInUse() throws Exception {
        Files.writeString(file, "<html>");

        assertThat(refusalOf(token(ec, claims -> {})).reason()).isEqualTo(Reason.BROKER_BUSY);
        assertThat(users.problems())
                .singleElement()
                .asString()
                .contains(file.toUri().toString(), "cannot load a JWK set");
        assertThat(caller(token(rsa, claims -> {})).name()).isEqualTo("zoë");
    }
}
