package io.mq.kafka;

import static io.mq.kafka.StubRequests.PRODUCE;
import static io.mq.kafka.StubRequests.SYNC;
import static io.mq.kafka.StubRequests.produce;
import static io.mq.kafka.StubRequests.sync;
import static io.mq.kafka.TestUsers.PASSWORD;
import static io.mq.kafka.TestUsers.bearer;
import static io.mq.kafka.TestUsers.plain;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.AccessAdministration;
import io.mq.core.session.Audit;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.kafka.StubRequests.Pending;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginTest {

    private static final StubRequests handlers = new StubRequests();

    private static final ExternalUsers PROVIDER = new ExternalUsers() {
        @Override
        public Optional<Identity> find(String user, char[] password) {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Identity> verify(String token) {
            return token.equals("a.signed.jwt")
                    ? CompletableFuture.supplyAsync(() -> Identity.ofName("carol", Set.of(), Instant.MAX))
                    : CompletableFuture.failedFuture(BrokerException.of(Reason.UNAUTHENTICATED, "bad signature"));
        }
    };

    @RegisterExtension
    static final TestKafka kafka =
            TestCertificates.securedNode().withExternalUsers(PROVIDER).serving(node -> handlers.apis());

    @BeforeAll
    static void addUsers() {
        TestUsers.addUser(kafka, "admin", "admin");
        TestUsers.addToken(kafka, "mq_good", "admin");
    }

    private static RawClient connect() {
        return kafka.connect(TestCertificates.sockets(""));
    }

    /** Sends a request that is too large for a stranger, and returns the user that its handler sees. */
    private static String userOf(RawClient client) throws InterruptedException {
        client.send(produce(100_000), PRODUCE);
        Pending pending = handlers.next();
        pending.response().complete(new ProduceResponseData());
        client.receiveResponse();
        return pending.call().session().userName();
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, |admin|right, admin", "PLAIN, admin|admin|right, admin", "PLAIN, |token|mq_good, admin"})
    void plainCarriesAPasswordOrAToken(String mechanism, String message, String user) throws Exception {
        RawClient client = connect();

        assertThat(TestUsers.sasl(client, mechanism, message.replace('|', '\0')).errorCode())
                .isZero();

        assertThat(userOf(client)).isEqualTo(user);
    }

    @Test
    void invalidUserNameIsExplainedWithoutNamingAHeader() throws Exception {
        assertThat(TestUsers.sasl(connect(), "PLAIN", "\0a,b=c\0right").errorMessage())
                .contains("the user name is not a valid name")
                .doesNotContain("header");
    }

    @ParameterizedTest
    @CsvSource({"a.signed.jwt, carol", "mq_good, admin"})
    void oauthBearerCarriesAJwtOrAToken(String token, String user) throws Exception {
        RawClient client = connect();

        assertThat(bearer(client, token).errorCode()).isZero();

        assertThat(userOf(client)).isEqualTo(user);
    }

    @Test
    void firstHandshakeVersionIsFollowedByABareToken() throws Exception {
        RawClient client = connect();
        client.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);

        client.sendFrame("\0admin\0right".getBytes(UTF_8));

        assertThat(client.receiveFrame().remaining()).isZero();
        assertThat(userOf(client)).isEqualTo("admin");
    }

    @Test
    void certificateSignsInEvenIfTheFirstRequestIsLarge() throws Exception {
        assertThat(userOf(kafka.connect(TestCertificates.sockets("admin")))).isEqualTo("admin");
    }

    @Test
    void untrustedCertificateAndPlaintextAreRefused() {
        assertThatThrownBy(() -> kafka.connect(TestCertificates.sockets("impostor/admin"))
                        .call(new ApiVersionsRequestData(), 0))
                .isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> kafka.connect().call(new ApiVersionsRequestData(), 0))
                .isInstanceOf(UncheckedIOException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, other|admin|right, authorization id",
        "PLAIN, admin, user name and a password",
        "PLAIN, |token|mq_unknown, 'unknown, expired or revoked'",
        "OAUTHBEARER, 'n,,#auth=Bearer forged##', bad signature",
        "OAUTHBEARER, 'n,,##', no bearer token"
    })
    void wrongCredentialsGetTheirReasonAndCloseTheConnection(String mechanism, String message, String reason) {
        RawClient client = connect();

        SaslAuthenticateResponseData response =
                TestUsers.sasl(client, mechanism, message.replace('|', '\0').replace('#', '\1'));

        assertThat(response.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(response.errorMessage()).contains(reason);
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void javaClientFailsAtOnceWithAWrongPasswordWhichIsAudited() {
        var admin = kafka.admin(
                "security.protocol=SASL_SSL",
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + TestCertificates.authority(),
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"wrong\";",
                "reconnect.backoff.ms=60000",
                "reconnect.backoff.max.ms=60000");

        assertThatThrownBy(() -> admin.listTopics().names().get())
                .hasCauseInstanceOf(SaslAuthenticationException.class);
        assertThat(kafka.audited())
                .anyMatch(event -> event.action().equals("sign in")
                        && event.outcome() == Audit.Outcome.REFUSED
                        && event.detail().contains("password")
                        && event.address().equals("127.0.0.1"));
    }

    @Test
    void otherMechanismIsRefusedWithTheListOfMechanisms() {
        SaslHandshakeResponseData response =
                connect().call(new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256"), 1);

        assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(response.mechanisms()).containsExactly("PLAIN", "OAUTHBEARER");
    }

    @Test
    void saslRequestsOutOfOrderAreRefused() throws Exception {
        SaslAuthenticateResponseData early = connect().call(new SaslAuthenticateRequestData(), 2);
        RawClient signedIn = kafka.connect(TestCertificates.sockets("admin"));
        userOf(signedIn);
        SaslHandshakeResponseData again = signedIn.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);

        assertThat(early.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(again.errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
    }

    @Test
    void strangerReachesNoHandlerAndCannotSendALargeFrame() {
        RawClient small = connect();
        small.send(sync(), SYNC);
        RawClient large = connect();
        large.sendBytes(ByteBuffer.allocate(Integer.BYTES).putInt(100_000).array());

        assertThat(small.receiveResponse().errorCounts()).containsOnlyKeys(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(small.isClosedByServer()).isTrue();
        assertThat(large.isClosedByServer()).isTrue();
        assertThat(handlers.isEmpty()).isTrue();
    }

    @Test
    void revokedTokenClosesAConnectionThatWaits() throws Exception {
        var token = TestUsers.addToken(kafka, "mq_revoked", "admin");
        RawClient client = connect();
        bearer(client, "mq_revoked");
        client.send(sync(), SYNC);
        handlers.next();

        kafka.broker().accessEntries().delete(token.key()).join();

        assertThat(client.isClosedByServer()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"changed, false", "deleted, true"})
    void newPasswordOrDeletionClosesAnOpenConnection(String user, boolean deletes) throws Exception {
        TestUsers.addUser(kafka, user, "viewer");
        RawClient client = connect();
        TestUsers.plain(client, user, TestUsers.PASSWORD);
        assertThat(userOf(client)).isEqualTo(user);
        AccessAdministration access = kafka.sessions()
                .signIn(new Credentials(Optional.of("Bearer mq_good"), List.of(), ""))
                .join()
                .access();

        (deletes ? access.deleteUser(user) : access.alterUser(user, Optional.of("new"), Optional.empty())).join();

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void onlyExternalCredentialsHaveASessionLifetime() {
        assertThat(bearer(connect(), "a.signed.jwt").sessionLifetimeMs()).isPositive();
        assertThat(bearer(connect(), "mq_good").sessionLifetimeMs()).isZero();
    }

    @Test
    void reauthenticationReplacesTheCredentialsButNotTheUser() throws Exception {
        var token = TestUsers.addToken(kafka, "mq_replaced", "admin");
        RawClient client = connect();
        bearer(client, "mq_replaced");

        assertThat(bearer(client, "mq_good").errorCode()).isZero();
        kafka.broker().accessEntries().delete(token.key()).join();

        assertThat(userOf(client)).isEqualTo("admin");
        assertThat(bearer(client, "a.signed.jwt").errorMessage()).contains("cannot change its user");
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void connectionQuotaCountsKafkaConnections() throws Exception {
        TestUsers.addUser(kafka, "frugal");
        TestUsers.put(kafka, new Quota(Subject.user("frugal"), Map.of(QuotaLimit.CONNECTIONS, 1L)).toEntry());
        RawClient first = connect();
        assertThat(plain(first, "frugal", PASSWORD).errorCode()).isZero();

        assertThatThrownBy(() -> plain(connect(), "frugal", PASSWORD)).isInstanceOf(UncheckedIOException.class);

        first.close();
        await().ignoreExceptionsMatching(RawClient.DISCONNECTED)
                .until(() -> plain(connect(), "frugal", PASSWORD).errorCode() == 0);
    }
}
