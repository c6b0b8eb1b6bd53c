package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.User;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScramUpgradeTest extends SessionFixture {

    @Test
    void nothingOfScramIsStoredUntilTheUpgradeHasFinished() throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_5);
        openSessions();

        User early = admin.access()
                .createUser("ann", Optional.of("secret"), Set.of())
                .join();
        assertThat(early.scram()).isEmpty();
        assertRefused(Reason.UPGRADE_UNFINISHED, sessions.scram().find("ann")::join);

        fixture.broker().cluster().upgrade().join();
        User late = admin.access()
                .alterUser("ann", Optional.of("secret"), Optional.empty())
                .join();
        assertThat(late.scram()).contains(sessions.scram().find("ann").join());
    }
}
