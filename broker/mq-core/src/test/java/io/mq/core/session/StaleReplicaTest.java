package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.Scram;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ScramAttempt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the refusals of a cluster node that is cut off, or that receives a change while it catches up. */
class StaleReplicaTest extends SessionFixture {

    private final KnownLeadership leadership = new KnownLeadership();

    @BeforeEach
    void joinCluster() throws IOException {
        setConnected(true);
        fixture.ledBy(leadership).restart();
        openSessions();
    }

    private void setConnected(boolean isConnected) {
        leadership.update(isConnected, Optional.empty());
    }

    private CompletableFuture<Session> signIn(String header) {
        return sessions.signIn(new Credentials(Optional.of(header), List.of(), "192.0.2.1"));
    }

    private CompletableFuture<Session> signInAsAlice(String password) {
        return signIn(
                "Basic " + Base64.getEncoder().encodeToString(("alice:" + password).getBytes(StandardCharsets.UTF_8)));
    }

    private void addAlice() {
        put(new User("alice", Optional.of(TestPasswords.hash("right")), Set.of(), "").toEntry());
    }

    private CompletableFuture<Session> prove(String user, boolean isRight) {
        var verifier = sessions.scram().find(user).join();
        Optional<byte[]> signature = isRight ? Optional.of(new byte[0]) : Optional.empty();
        return sessions.signIn(new ScramAttempt(Scram.SHA_256, user, verifier, signature), "192.0.2.1");
    }

    private void addScramUser(String name) {
        admin.access().createUser(name, Optional.of("right"), Set.of()).join();
    }

    private Reason confirm(BrokerException refusal) {
        return sessions.refusals().confirm(refusal).join().reason();
    }

    @Test
    void cutOffNodeWithholdsExactlyTheReasonsThatItReadsFromItsReplica() {
        setConnected(false);

        assertThat(Reason.values())
                .filteredOn(reason -> confirm(BrokerException.of(reason, "no")) != reason)
                .containsExactlyInAnyOrder(
                        Reason.TOPIC_NOT_FOUND,
                        Reason.PARTITION_NOT_FOUND,
                        Reason.GROUP_NOT_FOUND,
                        Reason.WRONG_ACK_MODE,
                        Reason.USER_NOT_FOUND,
                        Reason.PERMISSION_DENIED,
                        Reason.UPGRADE_UNFINISHED);
        assertRefused(Reason.NOT_LEADER, signIn("Bearer mq_unknown")::join);
        assertRefused(Reason.NOT_LEADER, () -> forwarded("unknown"));
        assertRefused(Reason.UNAUTHENTICATED, signIn("malformed")::join);
        assertThat(signIn("Bearer mq_admin")).isCompleted();
    }

    @Test
    void refusalStandsUnlessWhatItLackedHasArrived() {
        Session bob = user("bob");
        BrokerException denied =
                assertRefused(Reason.PERMISSION_DENIED, () -> bob.topics().describe("news"));
        BrokerException unknown =
                assertRefused(Reason.TOPIC_NOT_FOUND, () -> admin.topics().describe("late"));

        allow("bob", "publish topic:payroll");
        fixture.create("other", 1);
        assertThat(confirm(denied)).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(confirm(unknown)).isEqualTo(Reason.TOPIC_NOT_FOUND);

        allow("bob", "publish topic:news");
        fixture.create("late", 1);
        assertThat(confirm(denied)).isEqualTo(Reason.NOT_LEADER);
        assertThat(confirm(unknown)).isEqualTo(Reason.NOT_LEADER);
    }

    @Test
    void credentialsThatArriveDuringTheBarrierAreAccepted() {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        sessions.refusals().deferUntil(barrier);
        var byPassword = signInAsAlice("right");
        var byToken = signIn("Bearer mq_bob");

        user("bob");
        addAlice();
        barrier.complete(null);

        assertThat(byToken.join().userName()).isEqualTo("bob");
        assertThat(byPassword.join().userName()).isEqualTo("alice");
    }

    @Test
    void validPasswordsAtAnEmptyNodeLockNobodyOut() {
        setConnected(false);
        for (int i = 0; i < 10; i++) {
            assertRefused(Reason.NOT_LEADER, signInAsAlice("right")::join);
        }

        setConnected(true);
        addAlice();

        assertThat(signInAsAlice("right").join().userName()).isEqualTo("alice");
    }

    @Test
    void emptyNodeSendsNoScramChallenge() {
        setConnected(false);

        assertRefused(Reason.NOT_LEADER, sessions.scram().find("alice")::join);
    }

    @Test
    void scramClientRetriesIfItsUserArrivesDuringTheBarrier() {
        sessions.scram().find("alice").join();
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        sessions.refusals().deferUntil(barrier);
        var withDecoy = prove("alice", false);

        addScramUser("alice");
        barrier.complete(null);

        assertRefused(Reason.NOT_LEADER, withDecoy::join);
        assertThat(prove("alice", true).join().userName()).isEqualTo("alice");
    }

    @ParameterizedTest
    @CsvSource({"true, UNAUTHENTICATED, BROKER_BUSY", "false, NOT_LEADER, NOT_LEADER"})
    void scramGuessingIsThrottledButSparesEarlierUsersOfTheAddress(
            boolean isConnected, Reason wrong, Reason throttled) {
        addScramUser("alice");
        addScramUser("bob");
        prove("bob", true).join();
        setConnected(isConnected);

        for (String user : List.of("alice", "bob")) {
            assertThat(prove("bob", true).join().userName()).isEqualTo("bob");
            for (int i = 0; i < 6; i++) {
                assertRefused(wrong, prove(user, false)::join);
            }
            assertRefused(throttled, prove(user, true)::join);
        }

        assertRefused(throttled, signInAsAlice("right")::join);
        now = now.plusSeconds(2);
        assertThat(prove("alice", true).join().userName()).isEqualTo("alice");
    }

    @ParameterizedTest
    @CsvSource({"true, UNAUTHENTICATED, BROKER_BUSY", "false, NOT_LEADER, NOT_LEADER"})
    void guessingIsThrottledEvenIfThePasswordIsCached(boolean isConnected, Reason wrong, Reason throttled) {
        addAlice();
        signInAsAlice("right").join();
        assertGuessingIsThrottled(isConnected, wrong, throttled);
    }

    @ParameterizedTest
    @CsvSource({"true, UNAUTHENTICATED, BROKER_BUSY", "false, NOT_LEADER, NOT_LEADER"})
    void guessingIsThrottled(boolean isConnected, Reason wrong, Reason throttled) {
        addAlice();
        assertGuessingIsThrottled(isConnected, wrong, throttled);
    }

    private void assertGuessingIsThrottled(boolean isConnected, Reason wrong, Reason throttled) {
        setConnected(isConnected);
        for (int i = 0; i < 6; i++) {
            assertRefused(wrong, signInAsAlice("guess" + i)::join);
        }

        assertRefused(throttled, signInAsAlice("right")::join);
        now = now.plusSeconds(2);
        assertThat(signInAsAlice("right").join().userName()).isEqualTo("alice");
    }
}
