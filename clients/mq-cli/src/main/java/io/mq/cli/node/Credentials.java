package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;

/** What a command signs in with. {@code toString} names the user, and never shows a secret. */
public sealed interface Credentials permits Credentials.Fixed, SavedLogin {

    /** Returns the value of the {@code Authorization} header for a request that is about to be sent. */
    String authorization();

    /**
     * A user name with a password, or a token.
     *
     * @param user the user name, or empty for token authentication
     * @param secret the password or the token
     */
    record Fixed(Optional<String> user, String secret) implements Credentials {

        @Override
        public String authorization() {
            return user.map(name ->
                            "Basic " + Base64.getEncoder().encodeToString((name + ":" + secret).getBytes(UTF_8)))
                    .orElse("Bearer " + secret);
        }

        @Override
        public String toString() {
            return user.orElse("(token)");
        }
    }
}
