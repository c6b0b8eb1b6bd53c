package io.mq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.peer.ClusterIdentity.Standing;
import org.junit.jupiter.api.Test;

class ClusterIdentityStandingTest {

    @Test
    void standingsKeepTheNamesThatReleasedVersionsStore() {
        assertThat(Standing.values())
                .extracting(Standing::name)
                .containsExactly("FORMING", "JOINING", "MEMBER", "REMOVED");
    }
}
