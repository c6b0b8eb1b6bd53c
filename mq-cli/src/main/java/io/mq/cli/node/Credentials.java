package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;

/**
 * Who asks.
 *
 * @param user empty for somebody with a token
 * @param secret the user's password, or the token
 */
public record Credentials(Optional<String> user, String secret) {

    /** The value of the header {@code Authorization}. */
    String authorization() {
        return user.map(name -> "Basic " + Base64.getEncoder().encodeToString((name + ":" + secret).getBytes(UTF_8)))
                .orElse("Bearer " + secret);
    }

    @Override
    public String toString() {
        return user.orElse("(token)");
    }
}
