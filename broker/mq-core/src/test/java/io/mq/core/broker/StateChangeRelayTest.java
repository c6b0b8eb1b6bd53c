package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class StateChangeRelayTest {

    /** An exception here would fail the command, and with it the journal. */
    @Test
    void retentionCommandIsAppliedAfterMaintenanceHasStopped() {
        ExecutorService maintenance = Executors.newSingleThreadExecutor();
        maintenance.shutdown();
        StateChangeRelay relay = new StateChangeRelay(true, null, null, maintenance);

        assertThatNoException().isThrownBy(() -> relay.startAdvanced(null));
    }
}
