package io.mq.core.session.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ForwardedCallerTest {

    @Test
    void identityRoundTripsWithoutSecrets() {
        Identity named = Identity.ofName("José, the 2nd", Set.of("a", "b"), Instant.ofEpochMilli(7));
        for (Identity identity : List.of(
                Identity.NOBODY,
                new Identity.Known("alice"),
                new Identity.Token("id"),
                new Identity.Certified("orders", Instant.ofEpochMilli(7)),
                named,
                Identity.ofName("kim", Set.of("b"), Set.of("a", "b", "c"), Instant.EPOCH),
                Identity.ofName("kim", Set.of(), Set.of("admin"), Instant.EPOCH),
                Identity.ofName("x", Set.of(), Instant.EPOCH))) {
            assertThat(ForwardedCaller.decode(ForwardedCaller.encode(identity, "::1")))
                    .isEqualTo(new ForwardedCaller(identity, "::1"));
        }
        assertThat(ForwardedCaller.decode(ForwardedCaller.encode(Identity.ofPassword("alice", "hash"), ""))
                        .identity())
                .isEqualTo(new Identity.Known("alice"));
    }

    @Test
    void rejectsMalformedHeader() {
        for (String header : List.of("", "x", "*", "bm9ib2R5Cg")) {
            assertThatIllegalArgumentException().isThrownBy(() -> ForwardedCaller.decode(header));
        }
    }
}
