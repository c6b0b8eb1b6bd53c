package io.mq.system.released;

import io.mq.core.command.FeatureLevels;
import io.mq.testkit.process.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's data with the clock set back to its recording, because deduplication ids and pauses expire. */
class ExpiringStateIT {

    @TempDir
    private Path work;

    private RestNode start(String version, String archive, String retention) throws Exception {
        ReleaseInspector release = new ReleaseInspector(Path.of("released", version), work);
        ServerOptions options =
                archive.equals(ReleaseInspector.SINGLE_NODE) ? release.singleNode() : release.clusterNode();
        return RestNode.startAt(
                release.soonAfterRecording(),
                options.with(CompactionAndJobsChecks.SETTINGS).with("mq.topic.retention", retention));
    }

    private static void assertKafkaAndJobsContinue(Addresses node, int runNumber) throws Exception {
        KafkaChecks.assertProducerContinues(node, runNumber);
        CompactionAndJobsChecks.assertUsable(node, runNumber);
    }

    @ParameterizedTest
    @ValueSource(strings = {ReleaseInspector.SINGLE_NODE, ReleaseInspector.CLUSTER_NODE})
    void kafkaClientsCompactionIdsAndPausesOfVersion050WorkAcrossTheUpgrade(String archive) throws Exception {
        try (RestNode running = start("0.5.0", archive, "forever")) {
            Addresses node = running.addresses();
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 0);
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 1);
            assertKafkaAndJobsContinue(node, 0);

            StoreAndMessagingChecks.assertUpgradesFrom(node, FeatureLevels.NEWEST);
            assertKafkaAndJobsContinue(node, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {ReleaseInspector.SINGLE_NODE, ReleaseInspector.CLUSTER_NODE})
    void schedulesQueuesAndKafkaBatchesOfVersion060WorkAcrossTheUpgrade(String archive) throws Exception {
        try (RestNode running = start("0.6.0", archive, "7d")) {
            Addresses node = running.addresses();
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 0);
            KafkaChecks.assertMembersCommitWithoutRejoining(node, 1);
            for (int runNumber = 0; runNumber < 2; runNumber++) {
                if (runNumber == 1) {
                    StoreAndMessagingChecks.assertUpgradesFrom(node, 10);
                }
                assertKafkaAndJobsContinue(node, runNumber);
                KafkaChecks.assertBatchesKeepTheirCodecs(node, runNumber);
                SchedulesAndQueuesChecks.assertUsable(node.url(), runNumber);
            }

            running.advanceClock(Duration.ofDays(8));
            SchedulesAndQueuesChecks.assertSchedulesPublish(node.url(), 0);
            SchedulesAndQueuesChecks.assertSchedulesPublish(node.url(), 1);
            SchedulesAndQueuesChecks.assertDeadLettersOutliveTheDefaultRetention(node.url());
        }
    }
}
