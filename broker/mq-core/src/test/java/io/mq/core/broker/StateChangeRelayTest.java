package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.mq.core.broker.metrics.TrafficCounters;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateChangeRelayTest {

    /** An exception here would fail the command, and with it the journal. */
    @Test
    void retentionCommandIsAppliedAfterMaintenanceHasStopped() {
        ExecutorService maintenance = Executors.newSingleThreadExecutor();
        maintenance.shutdown();
        StateChangeRelay relay = new StateChangeRelay(true, null, null, maintenance);

        assertThatNoException().isThrownBy(() -> relay.startAdvanced(null));
    }

    @Test
    void countersOfCallsThatOverlapADeletionDoNotAccumulate(@TempDir Path directory) throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(directory)) {
            Broker broker = fixture.start();
            TrafficCounters counters = broker.status().counters();
            Topic kept = create(broker, "kept");
            counters.of(kept).published(1, 1);

            for (int round = 0; round < 3; round++) {
                Topic replies = create(broker, "replies");
                broker.topics().delete("replies").join();
                counters.of(replies).published(1, 1);

                assertThat(counters.traffic()).containsOnlyKeys(kept.id(), replies.id());
            }
        }
    }

    private static Topic create(Broker broker, String name) {
        return broker.topics().create(name, 1, TopicConfig.DEFAULTS).join().topic();
    }
}
