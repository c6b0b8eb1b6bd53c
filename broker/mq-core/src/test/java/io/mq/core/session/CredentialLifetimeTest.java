package io.mq.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mq.core.access.AccessToken;
import io.mq.core.access.Scram;
import io.mq.core.access.ScramVerifier;
import io.mq.core.access.SignIn;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.config.TrustedProxies;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.session.AccessAdministration.UserChange;
import io.mq.core.session.TokenAdministration.NewToken;
import io.mq.core.session.auth.CertificateUsers;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.auth.ScramAttempt;
import io.mq.core.tls.OpenSsl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backs the table under "Open calls" in docs/reference/access.md. The user "kim" has the credentials that mq checks
 * itself. The user "sam" signs in at a mock provider, and "ida" at a mock identity store.
 */
class CredentialLifetimeTest extends SessionFixture {

    private enum Kind {
        PASSWORD,
        SCRAM,
        SESSION,
        TOKEN,
        CERTIFICATE,
        JWT,
        STORE
    }

    private static final ScramVerifier VERIFIER = new ScramVerifier(ScramVerifier.hash("old".toCharArray()));

    private static X509Certificate certificate;

    private final Map<Kind, CompletableFuture<?>> openCalls = new EnumMap<>(Kind.class);
    private Instant start;
    private NewToken session;
    private NewToken token;
    private volatile boolean isDisabledAtProvider;

    @BeforeAll
    static void createCertificate(@TempDir Path directory) throws Exception {
        OpenSsl openSsl = OpenSsl.in(directory);
        openSsl.run("req -x509 -newkey ed25519 -nodes -keyout key -out kim.pem -subj /CN=kim -days 30");
        try (InputStream in = Files.newInputStream(openSsl.file("kim.pem"))) {
            certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    @Override
    void openSessions() {
        start = certificate.getNotBefore().toInstant();
        now = start;
        sessions = new Sessions(
                fixture.broker(),
                new SessionConfig(SignIn.REQUIRED, CertificateUsers.COMMON_NAME, TrustedProxies.NONE, true),
                chain -> false,
                new Provider(),
                auditEvents::add,
                new SessionPlatform(() -> now, () -> now.toEpochMilli() * 1_000_000, new Random(1)));
        admin = user("admin", "admin");
    }

    private final class Provider implements ExternalUsers {

        @Override
        public Optional<Identity> find(String user, char[] password) {
            return Optional.of(Identity.ofName(user, Set.of("consumer"), now.plus(Duration.ofDays(1))))
                    .filter(any -> user.equals("ida") && !isDisabledAtProvider);
        }

        @Override
        public CompletableFuture<Identity> verify(String jwt) {
            return CompletableFuture.completedFuture(
                    Identity.ofName("sam", Set.of("consumer"), start.plus(Duration.ofHours(1))));
        }
    }

    @BeforeEach
    void createCredentials() {
        put(new User("kim", Optional.of(TestPasswords.hash("old")), Optional.of(VERIFIER), Set.of("consumer"), "")
                .toEntry());
        put(new User("sam", Optional.empty(), Set.of(), "").toEntry());
        TokenAdministration own = signIn(Kind.PASSWORD).tokens();
        session = own.create(Optional.empty(), "console", Optional.of(Duration.ofHours(12)), List.of(), true)
                .join();
        // The label does not make a token a session.
        token = own.create(Optional.empty(), "console", Optional.of(Duration.ofDays(7)), List.of())
                .join();
    }

    private Session signIn(Kind kind) {
        String address = "client-" + kind;
        if (kind == Kind.SCRAM) {
            ScramVerifier current = sessions.scram().find("kim").join();
            Optional<byte[]> proof = Optional.of(new byte[0]).filter(any -> current.equals(VERIFIER));
            return sessions.signIn(new ScramAttempt(Scram.SHA_256, "kim", current, proof), address)
                    .join();
        }
        String header = switch (kind) {
            case PASSWORD -> "Basic " + Base64.getEncoder().encodeToString("kim:old".getBytes(UTF_8));
            case STORE -> "Basic " + Base64.getEncoder().encodeToString("ida:old".getBytes(UTF_8));
            case SESSION -> "Bearer " + session.secret();
            case TOKEN -> "Bearer " + token.secret();
            case JWT -> "Bearer a.b.c";
            default -> null;
        };
        return sessions.signIn(new Credentials(
                        Optional.ofNullable(header), header == null ? List.of(certificate) : List.of(), address))
                .join();
    }

    private CompletableFuture<?> fetch(Kind kind, Duration wait) {
        return signIn(kind).reader().fetch("news", 0, 0, 1, 1 << 20, wait, bytes -> true);
    }

    private void openCalls(int level) throws IOException {
        if (level != FeatureLevels.RELEASE_0_7) {
            fixture.restartAtLevel(level);
            openSessions();
        }
        Stream.of(Kind.values()).forEach(kind -> openCalls.put(kind, fetch(kind, Duration.ofSeconds(30))));
        assertEnded();
    }

    private static boolean isRefused(Runnable call) {
        Throwable failure = catchThrowable(call::run);
        if (failure != null) {
            assertThat(Failures.cause(failure))
                    .isInstanceOfSatisfying(
                            BrokerException.class,
                            e -> assertThat(e.reason()).isIn(Reason.UNAUTHENTICATED, Reason.PERMISSION_DENIED));
        }
        return failure != null;
    }

    private Stream<Kind> refusedNewCalls() {
        return Stream.of(Kind.values())
                .filter(kind -> isRefused(() -> fetch(kind, Duration.ZERO).join()));
    }

    /** A node runs this check once a second. */
    private Stream<Kind> endedOpenCalls() {
        sessions.endUnauthorized();
        return Stream.of(Kind.values())
                .filter(kind -> isRefused(() -> openCalls.get(kind).getNow(null)));
    }

    private void assertEnded(Kind... kinds) {
        assertThat(refusedNewCalls()).as("new calls").containsExactlyInAnyOrder(kinds);
        assertThat(endedOpenCalls()).as("open calls").containsExactlyInAnyOrder(kinds);
    }

    private Optional<List<AccessToken>> alter(String user, Optional<String> password, boolean revokesTokens) {
        return admin.access()
                .alterUser(user, new UserChange(password, Optional.empty(), Set.of(), Set.of(), revokesTokens))
                .join()
                .tokens();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void newPasswordEndsSessionsAndListsTheTokensThatRemain(int level) throws IOException {
        openCalls(level);

        assertThat(alter("kim", Optional.of("new"), false)).contains(List.of(token.token()));
        assertEnded(Kind.PASSWORD, Kind.SCRAM, Kind.SESSION);

        assertThat(alter("kim", Optional.of("newer"), true)).contains(List.of());
        assertEnded(Kind.PASSWORD, Kind.SCRAM, Kind.SESSION, Kind.TOKEN);
    }

    @Test
    void passwordForAnExternalUserEndsItsExternalCredentials() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);

        alter("sam", Optional.of("new"), false);
        admin.access().createUser("ida", Optional.of("new"), Set.of()).join();

        assertEnded(Kind.JWT, Kind.STORE);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void regainingAccessIsAPasswordChange(int level) throws IOException {
        openCalls(level);
        User reset = new User("kim", Optional.of(TestPasswords.hash("new")), Set.of("admin"), "origin");

        fixture.broker()
                .accessEntries()
                .edit(EditAccessEntryCommand.of(Action.REGAIN, reset.toEntry()))
                .join();

        assertEnded(Kind.PASSWORD, Kind.SCRAM, Kind.SESSION);

        for (String name : List.of("sam", "ida")) {
            User external = new User(name, reset.passwordHash(), reset.roles(), "origin");
            fixture.broker()
                    .accessEntries()
                    .edit(EditAccessEntryCommand.of(Action.REGAIN, external.toEntry()))
                    .join();
        }
        assertEnded(Kind.PASSWORD, Kind.SCRAM, Kind.SESSION, Kind.JWT, Kind.STORE);
    }

    @Test
    void signingOutAndRevokingTheTokensOfAnExternalUserEndNothingElse() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);
        NewToken own = signIn(Kind.JWT)
                .tokens()
                .create(Optional.empty(), "console", Optional.of(Duration.ofHours(1)), List.of(), true)
                .join();

        signIn(Kind.JWT).tokens().delete(own.token().id()).join();
        alter("sam", Optional.empty(), true);
        signIn(Kind.SESSION).tokens().delete(session.token().id()).join();

        assertEnded(Kind.SESSION);
    }

    @Test
    void jwtOutlastsItsAccountAtTheProvider() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);
        isDisabledAtProvider = true;

        now = start.plus(Duration.ofHours(1)).minusSeconds(1);

        assertThat(refusedNewCalls()).containsExactly(Kind.STORE);
        assertThat(endedOpenCalls()).isEmpty();
    }

    @Test
    void revokingTokensKeepsSessionsAndSigningOutEndsOne() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);

        assertThat(alter("kim", Optional.empty(), true)).isEmpty();
        assertEnded(Kind.TOKEN);

        signIn(Kind.SESSION).tokens().delete(session.token().id()).join();
        assertEnded(Kind.TOKEN, Kind.SESSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void deletingTheUserEndsEveryCredential(int level) throws IOException {
        openCalls(level);

        admin.access().createUser("ida", Optional.empty(), Set.of()).join();
        Stream.of("kim", "sam", "ida")
                .forEach(user -> admin.access().deleteUser(user).join());

        assertEnded(Kind.values());
    }

    @Test
    void denyRuleStopsEveryCredential() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);

        Stream.of("kim", "sam", "ida").forEach(user -> deny(user, "all topic:*"));

        assertEnded(Kind.values());
    }

    @Test
    void credentialsExpireAndPasswordsDoNot() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);

        now = start.plus(Duration.ofHours(1)).minusSeconds(1);
        assertEnded();
        now = now.plusSeconds(2);
        assertEnded(Kind.JWT);
        now = start.plus(Duration.ofHours(12)).plusSeconds(1);
        assertEnded(Kind.JWT, Kind.SESSION);
        isDisabledAtProvider = true;
        now = start.plus(Duration.ofDays(7)).plusSeconds(1);
        assertEnded(Kind.JWT, Kind.SESSION, Kind.STORE, Kind.TOKEN);
        now = start.plus(Duration.ofDays(30)).plusSeconds(2);
        assertEnded(Kind.JWT, Kind.SESSION, Kind.STORE, Kind.TOKEN, Kind.CERTIFICATE);
    }

    @Test
    void identityStoreIsAskedAgainAfterAMinuteAndItsOpenCallsLastADay() throws IOException {
        openCalls(FeatureLevels.RELEASE_0_7);
        isDisabledAtProvider = true;

        now = start.plusSeconds(59);
        assertEnded();
        now = start.plusSeconds(60);
        assertThat(refusedNewCalls()).containsExactly(Kind.STORE);
        now = start.plus(Duration.ofDays(1)).minusSeconds(1);
        assertThat(endedOpenCalls()).doesNotContain(Kind.STORE);
        now = now.plusSeconds(2);
        assertThat(endedOpenCalls()).contains(Kind.STORE);
    }
}
