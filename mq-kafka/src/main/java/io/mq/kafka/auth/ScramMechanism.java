package io.mq.kafka.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.core.access.Scram;
import io.mq.core.access.ScramVerifier;
import io.mq.core.access.Subject;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ScramAttempt;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.sasl.SaslException;

/** The two rounds of SCRAM (RFC 5802), without channel binding. Optional extensions are ignored. */
record ScramMechanism(Scram variant) implements SaslRound {

    /** Fits the longest user name twice, and bounds what a connection keeps between the rounds. */
    private static final int MESSAGE_BYTES_MAX = 2048;

    private static final Pattern FIRST = Pattern.compile(
            "(?<header>[ny],(?:a=(?<authzid>[^,]+))?,)(?<bare>n=(?<user>[^,]+),r=(?<nonce>[!-~&&[^,]]+)(?:,.+)?)");

    private static final Pattern FINAL =
            Pattern.compile("(?<bare>c=(?<header>[^,]+),r=(?<nonce>[^,]+)(?:,.+)?),p=(?<proof>[^,]+)");

    @Override
    public CompletableFuture<Outcome> evaluate(Sessions sessions, Credentials peer, byte[] message)
            throws SaslException {
        Matcher first = parse(FIRST, message);
        if (first.group("authzid") != null && !first.group("authzid").equals(first.group("user"))) {
            throw new SaslException("the authorization id must be empty or equal to the user name");
        }
        // An unescaped '=' is accepted, because kafka-python does not escape names.
        String user = Subject.normalized(first.group("user").replace("=2C", ",").replace("=3D", "="));
        String nonce = first.group("nonce") + UUID.randomUUID();
        return sessions.scram().find(user).thenApply(verifier -> {
            FinalRound next = new FinalRound(variant, first, user, nonce, verifier);
            return new Challenge(next.challenge(), next);
        });
    }

    private record FinalRound(Scram variant, Matcher first, String user, String nonce, ScramVerifier verifier)
            implements SaslRound {

        String challenge() {
            return "r=" + nonce + ",s=" + verifier.salt() + ",i=" + verifier.iterations();
        }

        @Override
        public CompletableFuture<Outcome> evaluate(Sessions sessions, Credentials peer, byte[] message)
                throws SaslException {
            Matcher last = parse(FINAL, message);
            // Older releases of librdkafka put their own nonce in front a second time.
            if (!last.group("nonce").equals(nonce) && !last.group("nonce").equals(first.group("nonce") + nonce)) {
                throw new SaslException("the final SCRAM message does not repeat the server's nonce");
            }
            if (!new String(decode(last.group("header")), UTF_8).equals(first.group("header"))) {
                throw new SaslException("the final SCRAM message does not repeat the header of the first");
            }
            String authMessage = String.join(",", first.group("bare"), challenge(), last.group("bare"));
            var signature = verifier.verify(variant, authMessage, decode(last.group("proof")));
            return sessions.signIn(new ScramAttempt(variant, user, verifier, signature), peer.address())
                    .thenApply(session -> new SignedIn(
                            "v=" + Base64.getEncoder().encodeToString(signature.orElseThrow()), peer, session));
        }
    }

    private static Matcher parse(Pattern format, byte[] message) throws SaslException {
        if (message.length > MESSAGE_BYTES_MAX) {
            throw new SaslException("the SCRAM message has more than %d bytes".formatted(MESSAGE_BYTES_MAX));
        }
        Matcher matcher = format.matcher(new String(message, UTF_8));
        if (!matcher.matches()) {
            throw new SaslException(
                    "the SCRAM message is malformed, or requires channel binding or an extension, which mq does not support");
        }
        return matcher;
    }

    private static byte[] decode(String base64) throws SaslException {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new SaslException("the final SCRAM message has invalid Base64", e);
        }
    }
}
