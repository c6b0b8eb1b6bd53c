package io.mq.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.Scram;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ProvenPasswords;
import io.mq.core.session.auth.ScramAttempt;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An application and a guesser share one address. */
class PasswordGuessingTest extends SessionFixture {

    private static final String ADDRESS = "192.0.2.1";

    private final ProvenPasswords application = new ProvenPasswords();

    @BeforeEach
    void startApplication() {
        setPassword("shop", "right");
        signIn("shop", "right", application);
    }

    private void setPassword(String user, String password) {
        put(new User(user, Optional.of(TestPasswords.hash(password)), Set.of(), "").toEntry());
    }

    private String signIn(String user, String password, ProvenPasswords connection) {
        String header = "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        return sessions.signIn(new Credentials(Optional.of(header), List.of(), ADDRESS, Optional.empty(), connection))
                .join()
                .userName();
    }

    private String connect(String user, String password) {
        return signIn(user, password, new ProvenPasswords());
    }

    private void guessUntilThrottled(String user) {
        for (int i = 0; i < 6; i++) {
            String guess = "guess" + i;
            assertRefused(Reason.UNAUTHENTICATED, () -> connect(user, guess));
        }
    }

    @Test
    void rightGuessGetsTheSameAnswerAsAWrongOneWhileTheOpenConnectionWorks() {
        guessUntilThrottled("shop");

        assertThat(assertRefused(Reason.BROKER_BUSY, () -> connect("shop", "right")))
                .hasMessage(assertRefused(Reason.BROKER_BUSY, () -> connect("shop", "other"))
                        .getMessage());
        assertThat(signIn("shop", "right", application)).isEqualTo("shop");
        now = now.plusSeconds(1);
        assertThat(connect("shop", "right")).isEqualTo("shop");
    }

    @Test
    void guessOnTheApplicationsConnectionEndsItsExemption() {
        guessUntilThrottled("shop");

        assertRefused(Reason.BROKER_BUSY, () -> signIn("shop", "other", application));

        assertRefused(Reason.BROKER_BUSY, () -> signIn("shop", "right", application));
    }

    @Test
    void ownAccountDoesNotExemptGuessesAtAnother() {
        ProvenPasswords guesser = new ProvenPasswords();
        setPassword("mallory", "own");
        signIn("mallory", "own", guesser);
        guessUntilThrottled("shop");

        assertRefused(Reason.BROKER_BUSY, () -> signIn("shop", "right", guesser));
    }

    @Test
    void guessesAtOtherNamesDoNotDelayTheApplicationsNewConnections() {
        setPassword("ann", "right");
        guessUntilThrottled("ann");

        assertRefused(Reason.BROKER_BUSY, () -> connect("ann", "right"));
        assertThat(connect("shop", "right")).isEqualTo("shop");
    }

    @Test
    void programWithAnOutdatedPasswordDelaysOnlyItself() {
        setPassword("shop", "new");
        for (int i = 0; i < 6; i++) {
            assertRefused(Reason.UNAUTHENTICATED, () -> connect("shop", "right"));
        }

        assertRefused(Reason.BROKER_BUSY, () -> connect("shop", "right"));
        assertRefused(Reason.BROKER_BUSY, () -> signIn("shop", "right", application));
        assertThat(connect("shop", "new")).isEqualTo("shop");
    }

    @Test
    void applicationsSignInsGiveTheGuesserNoFurtherAttempts() {
        admin.access().alterUser("shop", Optional.of("right"), Optional.empty()).join();
        guessUntilThrottled("shop");
        now = now.plusSeconds(1);
        var verifier = sessions.scram().find("shop").join();
        sessions.signIn(new ScramAttempt(Scram.SHA_256, "shop", verifier, Optional.of(new byte[0])), ADDRESS)
                .join();

        assertRefused(Reason.UNAUTHENTICATED, () -> connect("shop", "one more"));
        assertRefused(Reason.BROKER_BUSY, () -> connect("shop", "two more"));
    }
}
