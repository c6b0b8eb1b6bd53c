package io.mq.kafka;

import static io.mq.kafka.ScramClient.MECHANISM;
import static io.mq.kafka.TestUsers.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.session.AccessAdministration;
import io.mq.core.session.Audit;
import io.mq.core.session.auth.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScramTest {

    private static final String WRONG = "user or password is wrong";

    @RegisterExtension
    final TestKafka kafka = TestKafka.with("mq.access.sign-in=required", "mq.access.scram=true");

    @BeforeEach
    void addUsers() {
        TestUsers.addUser(kafka, "old", "admin");
        TestUsers.addToken(kafka, "mq_old", "old");
        addUser("ann", PASSWORD);
    }

    private AccessAdministration access() {
        return kafka.sessions()
                .signIn(new Credentials(Optional.of("Bearer mq_old"), List.of(), ""))
                .join()
                .access();
    }

    private void addUser(String name, String password) {
        access().createUser(name, Optional.of(password), Set.of("viewer")).join();
    }

    private void changePassword() {
        access().alterUser("ann", Optional.of("new"), Optional.empty()).join();
    }

    private ScramClient start(String user) {
        return ScramClient.start(kafka.connect(), user);
    }

    private RawClient signIn(String user, String password) {
        ScramClient client = start(user);
        assertThat(client.finish(password).errorCode()).isZero();
        return client.connection();
    }

    private static Errors request(RawClient client) {
        ListGroupsResponseData response = client.call(new ListGroupsRequestData(), 0);
        return Errors.forCode(response.errorCode());
    }

    private static void assertRefused(SaslAuthenticateResponseData response, String reason) {
        assertThat(response.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(response.errorMessage()).contains(reason);
        assertThat(response.authBytes()).isEmpty();
    }

    private Admin javaClient(String mechanism, String user, String password) {
        return kafka.admin(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=" + mechanism,
                "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password));
    }

    @ParameterizedTest
    @CsvSource({"SCRAM-SHA-256, CN=2C=3D, 'a,b=c'", "SCRAM-SHA-512, Zoe\u0308, пароль cafe\u0301 ½ 🔑"})
    void javaClientSignsInOnlyWithItsPassword(String mechanism, String user, String password) throws Exception {
        addUser(user, password);
        RequestSamples.createTopic(kafka);

        assertThat(javaClient(mechanism, user, password).listTopics().names().get())
                .contains(RequestSamples.TOPIC);
        assertThatThrownBy(javaClient(mechanism, user, "other").listTopics().names()::get)
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void firstHandshakeVersionIsFollowedByBareTokens() {
        RawClient client = kafka.connect();
        client.call(new SaslHandshakeRequestData().setMechanism(MECHANISM), 0);

        client.sendFrame("n,,n=ann,r=abc".getBytes(UTF_8));
        String challenge = UTF_8.decode(client.receiveFrame()).toString();
        client.sendFrame(new ScramClient(client, "ann", challenge).finalMessage(PASSWORD, "c=biws,r=NONCE"));

        assertThat(UTF_8.decode(client.receiveFrame()).toString()).startsWith("v=");
        assertThat(request(client)).isEqualTo(Errors.NONE);
    }

    @Test
    void librdkafkasRepeatedNonceAndKafkaPythonsUnescapedNameAreAccepted() {
        addUser("CN=bob", PASSWORD);
        ScramClient client = start("CN=bob");

        assertThat(client.send(client.finalMessage(PASSWORD, "c=biws,r=abcNONCE"))
                        .errorCode())
                .isZero();
    }

    @Test
    void malformedAndReplayedMessagesAreRefused() {
        Map.of(
                        "",
                        "malformed",
                        "p=tls-unique,,n=ann,r=abc",
                        "channel binding",
                        "n,,m=x,n=ann,r=abc",
                        "extension",
                        "n,a=old,n=ann,r=abc",
                        "authorization id",
                        "n,,n=ann,r=" + "a".repeat(3000),
                        "2048 bytes")
                .forEach((first, reason) -> assertRefused(TestUsers.sasl(kafka.connect(), MECHANISM, first), reason));
        Map.of("c=biws,r=xNONCE", "nonce", "c=eSws,r=NONCE", "header", "c=?,r=NONCE", "Base64")
                .forEach((last, reason) -> {
                    ScramClient client = start("ann");
                    assertRefused(client.send(client.finalMessage(PASSWORD, last)), reason);
                    assertThat(client.connection().isClosedByServer()).isTrue();
                });
        assertRefused(start("ann").send(start("ann").finalMessage(PASSWORD, "c=biws,r=NONCE")), "nonce");
    }

    @Test
    void halfFinishedSignInDoesNotBecomeAnonymous() throws IOException {
        kafka.set("mq.access.sign-in=optional").restart();
        RawClient client = start("ann").connection();

        assertThat(request(client)).isEqualTo(Errors.ILLEGAL_SASL_STATE);
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void onlyTheAuditLogTellsWhyASignInFailed() {
        var wrong = start("ann").finish("other");

        assertRefused(wrong, WRONG);
        assertThat(start("old").finish(PASSWORD)).isEqualTo(wrong);
        assertThat(start("no=2Cbody").finish(PASSWORD)).isEqualTo(wrong);
        assertThat(kafka.sessions().metrics().failures()).isEqualTo(3);
        assertThat(kafka.audited())
                .filteredOn(event -> event.action().equals("sign in"))
                .extracting(Audit.Event::detail)
                .containsExactly(
                        "SCRAM-SHA-256: the password of 'ann' is wrong",
                        "SCRAM-SHA-256: 'old' has no SCRAM verifier; set the password at a node with mq.access.scram=true",
                        "SCRAM-SHA-256: the user does not exist in mq");
        assertThat(kafka.audited())
                .filteredOn(event -> event.action().equals("sign in"))
                .extracting(Audit.Event::user)
                .containsExactly("ann", "old", "");
    }

    @Test
    void decoysLookRealAndSurviveARestartLikeVerifiers() throws IOException {
        String decoy = start("Zoë").saltAndIterations();

        kafka.restart();

        assertThat(decoy)
                .isEqualTo(start("Zoe\u0308").saltAndIterations())
                .isNotEqualTo(start("other").saltAndIterations())
                .hasSameSizeAs(start("ann").saltAndIterations());
        signIn("ann", PASSWORD);
    }

    @Test
    void newPasswordEndsConnectionsAndSignInsInProgress() {
        RawClient open = signIn("ann", PASSWORD);
        ScramClient halfway = start("ann");

        changePassword();

        assertThat(open.isClosedByServer()).isTrue();
        assertThatThrownBy(() -> halfway.finish(PASSWORD)).isInstanceOf(UncheckedIOException.class);
        assertRefused(start("ann").finish(PASSWORD), WRONG);
        signIn("ann", "new");
    }

    @Test
    void deletingTheUserEndsItsConnections() {
        RawClient open = signIn("ann", PASSWORD);

        access().deleteUser("ann").join();

        assertThat(open.isClosedByServer()).isTrue();
        assertRefused(start("ann").finish(PASSWORD), WRONG);
    }

    @Test
    void verifierSurvivesNewRolesButNotAPasswordSetWithoutScram() throws IOException {
        kafka.set("mq.access.scram=false").restart();
        assertThat(access().alterUser("ann", Optional.empty(), Optional.of(Set.of()))
                        .join()
                        .scram())
                .isPresent();
        changePassword();
        kafka.set("mq.access.scram=true").restart();

        assertRefused(start("ann").finish(PASSWORD), WRONG);
        assertThat(access().users()).allMatch(user -> user.scram().isEmpty());
    }

    @Test
    void reauthenticationKeepsTheUser() {
        addUser("bob", PASSWORD);
        RawClient client = signIn("ann", PASSWORD);

        assertThat(ScramClient.start(client, "ann").finish(PASSWORD).errorCode())
                .isZero();
        assertThat(request(client)).isEqualTo(Errors.NONE);
        assertRefused(ScramClient.start(client, "bob").finish(PASSWORD), "cannot change its user");
    }
}
