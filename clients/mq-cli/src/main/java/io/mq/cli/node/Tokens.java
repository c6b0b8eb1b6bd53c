package io.mq.cli.node;

import io.mq.cli.shell.Json;
import java.util.Optional;

/** The tokens from a provider. Times are from this machine's clock, so the provider's clock does not matter. */
record Tokens(String access, Optional<String> refresh, long obtainedMillis, long lifetimeMillis) {

    static Tokens of(Json saved) {
        return new Tokens(
                saved.text("access"),
                saved.find("refresh"),
                saved.number("obtainedMillis"),
                saved.number("lifetimeMillis"));
    }

    Json toJson() {
        return Json.of("access", access)
                .with("refresh", refresh.orElse(null))
                .with("obtainedMillis", obtainedMillis)
                .with("lifetimeMillis", lifetimeMillis);
    }

    /** The second half of the lifetime is left for a script that has printed the token, and for a provider's outage. */
    boolean isDue(long nowMillis) {
        return nowMillis - obtainedMillis >= lifetimeMillis / 2;
    }

    boolean hasExpired(long nowMillis) {
        return nowMillis - obtainedMillis >= lifetimeMillis;
    }

    @Override
    public String toString() {
        return "(tokens)";
    }
}
