package io.mq.system.released;

import io.mq.testkit.process.ServerOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's data with the clock set back to its recording, because deduplication ids and pauses expire. */
class ExpiringStateIT {

    @ParameterizedTest
    @ValueSource(strings = {ReleaseInspector.SINGLE_NODE, ReleaseInspector.CLUSTER_NODE})
    void kafkaClientsCompactionIdsAndPausesOfVersion050WorkAcrossTheUpgrade(String archive, @TempDir Path work)
            throws Exception {
        ReleaseInspector release = new ReleaseInspector(Path.of("released", "0.5.0"), work);
        ServerOptions options =
                archive.equals(ReleaseInspector.SINGLE_NODE) ? release.singleNode() : release.clusterNode();

        try (RestNode running =
                RestNode.startAt(release.soonAfterRecording(), options.with(CompactionAndJobsChecks.SETTINGS))) {
            Addresses node = running.addresses();
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 0);
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 1);
            KafkaChecks.assertProducerContinues(node, 0);
            CompactionAndJobsChecks.assertUsable(node, 0);

            StoreAndMessagingChecks.assertUpgradesFrom(node, 9);
            KafkaChecks.assertProducerContinues(node, 1);
            CompactionAndJobsChecks.assertUsable(node, 1);
        }
    }
}
