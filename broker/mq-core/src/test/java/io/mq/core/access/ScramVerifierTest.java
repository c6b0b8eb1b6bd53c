package io.mq.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Uses the example exchange of RFC 7677. */
class ScramVerifierTest {

    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String MESSAGES =
            "n=user,r=rOprNGfwEbeRWgbNEkqO,r=%s,s=%s,i=4096,c=biws,r=%s".formatted(NONCE, SALT, NONCE);

    private static final ScramVerifier STORED = new ScramVerifier(String.join(
            ":",
            "4096",
            SALT,
            "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=",
            "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=",
            "6AAub3065EYRmyFpM2RNwqK+eGnrkYuEWbXn19LsEmBqzu8QaCXNc1FwpnX9NhH2hK/60dzj9DoO5DvVkOHbvg==",
            "jZHbYjC1aHh0/hKbxyBuGFjDrgjgKTT1esA7awWiKcRZ0o/0b1yWEebBeSVkkCFewf91nLDfKF24mvD5nmE6rA=="));

    @Test
    void storedFormDoesNotChange() {
        assertThat(ScramVerifier.hash(
                        "pencil".toCharArray(), Base64.getDecoder().decode(SALT)))
                .isEqualTo(STORED.text());
    }

    @Test
    void proofIsValidOnlyForItsMessagesAndVariant() {
        byte[] proof = Base64.getDecoder().decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

        assertThat(STORED.verify(Scram.SHA_256, MESSAGES, proof).orElseThrow())
                .asBase64Encoded()
                .isEqualTo("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThat(STORED.verify(Scram.SHA_256, MESSAGES + "1", proof)).isEmpty();
        assertThat(STORED.verify(Scram.SHA_512, MESSAGES, proof)).isEmpty();
    }

    @Test
    void textForLogsHasNoKeys() {
        User user = new User("user", Optional.of("hash"), Optional.of(STORED), Set.of(), "");
        Secret secret = new Secret("name", SALT);

        assertThat("%s %s %s %s %s".formatted(STORED, user, user.toEntry(), secret, secret.toEntry()))
                .doesNotContain(SALT);
    }
}
