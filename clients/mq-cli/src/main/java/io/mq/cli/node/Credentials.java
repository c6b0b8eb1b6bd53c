package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;

/**
 * A user name with a password, or a token.
 *
 * @param user the user name, or empty for token authentication
 * @param secret the password or the token
 */
public record Credentials(Optional<String> user, String secret) {

    /** Returns the value of the {@code Authorization} header. */
    String authorization() {
        return user.map(name -> "Basic " + Base64.getEncoder().encodeToString((name + ":" + secret).getBytes(UTF_8)))
                .orElse("Bearer " + secret);
    }

    @Override
    public String toString() {
        return user.orElse("(token)");
    }
}
