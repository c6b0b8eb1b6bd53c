package io.mq.core.session;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.error.Reason;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.Stream;

/** Limits the tokens that users create for themselves. Thread-safe. */
final class TokenLimit {

    /**
     * The maximum number of tokens that users can create for themselves, which amounts to about 2 MiB of heap per user.
     * A token that is restricted to n permissions counts as n + 1 tokens.
     */
    private static final int OWN_TOKENS_MAX = 2_500;

    /** This many provider roles take as much heap as a token, and count as one. */
    private static final int ROLES_PER_TOKEN = 5;

    private final AccessPolicy policy;
    private final InstantSource clock;
    private final Capacity capacity;

    TokenLimit(AccessPolicy policy, InstantSource clock, Capacities capacities) {
        this.policy = policy;
        this.clock = clock;
        this.capacity = capacities.addPerHolder(
                new Capacity.Description("tokens", "tokens of one user", "delete some, or ask an administrator"),
                OWN_TOKENS_MAX,
                () -> validTokens().map(token -> Holder.user(token.owner(), weightOf(token))));
    }

    void requireRoomFor(AccessToken token) {
        int held = validTokens()
                .filter(each -> each.owner().equals(token.owner()))
                .mapToInt(TokenLimit::weightOf)
                .sum();
        if (held + weightOf(token) > OWN_TOKENS_MAX) {
            throw capacity.refusal(
                    Reason.LIMIT_REACHED,
                    "a user can create at most %d tokens, counting each of their limits as one more"
                            .formatted(OWN_TOKENS_MAX),
                    OWN_TOKENS_MAX);
        }
    }

    private Stream<AccessToken> validTokens() {
        Instant now = clock.instant();
        return policy.unsortedTokens().filter(token -> !token.hasExpired(now));
    }

    private static int weightOf(AccessToken token) {
        return 1 + token.limits().size() + token.providerRoles().size() / ROLES_PER_TOKEN;
    }
}
