package io.mq.kafka.auth;

import io.mq.core.session.Session;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.Credentials;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.SaslException;

/** A round of SASL authentication, which answers one message of the client. */
interface SaslRound {

    /**
     * @param peer the client's address and certificates
     * @throws SaslException if the message is malformed; the error never quotes it
     */
    CompletableFuture<Outcome> evaluate(Sessions sessions, Credentials peer, byte[] message) throws SaslException;

    sealed interface Outcome {
        String reply();
    }

    record Challenge(String reply, SaslRound next) implements Outcome {}

    record SignedIn(String reply, Credentials credentials, Session session) implements Outcome {}
}
