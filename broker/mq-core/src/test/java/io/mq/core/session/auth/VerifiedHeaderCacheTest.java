package io.mq.core.session.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerifiedHeaderCacheTest {

    @Test
    void rolesCountTowardsTheSize() {
        VerifiedHeaderCache cache = new VerifiedHeaderCache(new Random(1), () -> 0);
        Set<String> roles =
                IntStream.range(0, 600).mapToObj(i -> new UUID(0, i).toString()).collect(Collectors.toSet());
        Identity identity = Identity.ofName("kim", roles, Instant.MAX);

        IntStream.range(0, 150).forEach(i -> cache.add(cache.keyOf("Bearer " + i), identity));

        assertThat(cache.find(cache.keyOf("Bearer 0"))).isEmpty();
        assertThat(cache.find(cache.keyOf("Bearer 149"))).contains(identity);
    }
}
