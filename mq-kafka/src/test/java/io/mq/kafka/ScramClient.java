package io.mq.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;

/** A SCRAM-SHA-256 sign-in after its first round. Kafka's classes compute the proof. */
public record ScramClient(RawClient connection, String user, String challenge) {

    static final String MECHANISM = "SCRAM-SHA-256";

    public static ScramClient start(RawClient connection, String user) {
        byte[] challenge =
                TestUsers.sasl(connection, MECHANISM, "n,,n=" + user + ",r=abc").authBytes();
        return new ScramClient(connection, user, new String(challenge, UTF_8));
    }

    public String saltAndIterations() {
        return challenge.substring(challenge.indexOf(",s="));
    }

    public SaslAuthenticateResponseData finish(String password) {
        return send(finalMessage(password, "c=biws,r=NONCE"));
    }

    SaslAuthenticateResponseData send(byte[] message) {
        return connection.call(new SaslAuthenticateRequestData().setAuthBytes(message), 2);
    }

    /** @param template the message without its proof, with NONCE for the server's nonce */
    byte[] finalMessage(String password, String template) {
        try {
            ServerFirstMessage server = new ServerFirstMessage(challenge.getBytes(UTF_8));
            ScramFormatter scram = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
            String bare = template.replace("NONCE", server.nonce());
            byte[] key = scram.clientKey(scram.saltedPassword(password, server.salt(), server.iterations()));
            byte[] messages =
                    "n=%s,r=abc,%s,%s".formatted(user, challenge, bare).getBytes(UTF_8);
            byte[] proof = ScramFormatter.xor(key, scram.hmac(scram.storedKey(key), messages));
            return (bare + ",p=" + Base64.getEncoder().encodeToString(proof)).getBytes(UTF_8);
        } catch (GeneralSecurityException | SaslException e) {
            throw new AssertionError(e);
        }
    }
}
