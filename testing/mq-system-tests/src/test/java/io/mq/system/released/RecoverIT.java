package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.offline.OfflineContext;
import io.mq.core.offline.SnapshotRestore;
import io.mq.core.offline.StoredSnapshots;
import io.mq.ejb.derby.DerbyCheckpointStore;
import io.mq.ejb.offline.RecoverTask;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the offline commands on released data, and starts a node on the result. */
class RecoverIT {

    private static final OfflineContext.Task RECOVER = new RecoverTask(Map.of("yes", "true"));
    private static final OfflineContext.Task RESTORE =
            StoredSnapshots.task(snapshots -> SnapshotRestore.run(snapshots, "", SnapshotRestore.Mode.VERIFIED, ""));

    @TempDir
    private Path work;

    private String recover(ServerOptions options, int status, String... more) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:TieredStopAtLevel=1",
                // Like the read-only /tmp of a container.
                "-Djava.io.tmpdir=/dev/null",
                "-jar",
                options.jar().toString(),
                "recover",
                "--data-dir",
                options.dataDirectory().toString()));
        words.addAll(List.of(more));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    @Test
    void recoveredNodeServesAllDataOfTheRelease() throws Exception {
        Path recorded = Path.of("released", "0.3.0");
        ServerOptions options = ReleaseInspector.withoutSignIn(new ReleaseInspector(recorded, work).serverIn("node"));
        DataArchive.unpack(recorded.resolve("cluster-node.zip"), options.dataDirectory());

        assertThat(recover(options, 2)).contains("Kept", "add --yes");
        assertThat(recover(options, 0, "--yes")).contains("Recovered.").doesNotContain("damaged", "missing");

        try (RestNode node = RestNode.start(options)) {
            // The epochs differ, because a recovery fences the producers.
            assertThat(Promises.read(recorded.resolve("cluster-node.txt")).brokenBy(Contents.read(node.addresses())))
                    .allMatch(difference -> difference.contains("epoch"));
            assertThat(recover(options, 3, "--dry-run")).contains("in use");
        }
    }

    private ReleaseInspector inspectorOf(String release) {
        return new ReleaseInspector(Path.of("released", release), work);
    }

    /** Runs a command in this JVM, without the launcher. */
    private static void assertSucceeds(OfflineContext.Task command, ServerOptions options, Instant time)
            throws IOException {
        BrokerPlatform platform = BrokerPlatform.real(BrokerListener.NONE).withClock(RestNode.clockFrom(time));
        assertThat(command.run(new OfflineContext(
                        RestNode.configuration(options),
                        platform,
                        DerbyCheckpointStore.withoutLog(),
                        System.out,
                        System.out,
                        path -> {})))
                .isZero();
    }

    /** {@code ReleasedIT} runs the same commands on the newest release's data, through the launcher. */
    @ParameterizedTest
    @MethodSource("io.mq.system.ReleasedIT#olderReleases")
    void offlineCommandsAcceptASingleNode(String release) throws IOException {
        ServerOptions options = inspectorOf(release).singleNode();

        assertThat(DerbyCheckpointStore.inspect(options.dataDirectory().toString(), System.out, System.out))
                .isZero();
        if (Files.exists(ReleaseInspector.storeOf(options))) {
            assertSucceeds(new RecoverTask(Map.of("dry-run", "true")), options, Instant.now());
            assertSucceeds(
                    StoredSnapshots.task(snapshots -> snapshots.printVerification("", true)), options, Instant.now());
            assertSucceeds(RESTORE, options.inDirectory(work.resolve("restored")), Instant.now());
        }
    }

    /** Restores a cluster's snapshot or recovers its node, and starts the result. */
    private RestNode rebuild(ReleaseInspector release, boolean isRestore, Instant time, Map<String, String> settings)
            throws IOException {
        ServerOptions old = ReleaseInspector.withoutSignIn(release.options(ReleaseInspector.CLUSTER_NODE, "old"));
        ServerOptions options = isRestore ? old.inDirectory(work.resolve("new")) : old;
        assertSucceeds(isRestore ? RESTORE : RECOVER, options, time);
        return RestNode.startAt(time, options.with(settings));
    }

    @Tag("campaign")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tiersTransactionsAndSubscriptionsOfVersion040Survive(boolean isRestore) throws Exception {
        try (RestNode node = rebuild(inspectorOf("0.4.0"), isRestore, Instant.now(), Map.of())) {
            StoreAndMessagingChecks.assertUsable(node.addresses().grpc(), 0);
        }
    }

    @Tag("campaign")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void kafkaOffsetsCompactionIdsAndPausesOfVersion050Survive(boolean isRestore) throws Exception {
        ReleaseInspector release = inspectorOf("0.5.0");
        try (RestNode node =
                rebuild(release, isRestore, release.soonAfterRecording(), CompactionAndJobsChecks.SETTINGS)) {
            StoreAndMessagingChecks.assertUsable(node.addresses().grpc(), 0);
            KafkaChecks.assertOffsetsAreKept(node.addresses(), 0);
            RestPromises.send(node.addresses().url(), "POST /api/v1/cluster/resume-retention");
            CompactionAndJobsChecks.assertUsable(node.addresses(), 0);
        }
    }

    @Tag("campaign")
    @Test
    void schedulesQueuesAndKafkaBatchesOfVersion060SurviveARecovery() throws Exception {
        ReleaseInspector release = inspectorOf("0.6.0");
        try (RestNode node = rebuild(release, false, release.soonAfterRecording(), Map.of())) {
            // The second set of data is only in the Raft log.
            KafkaChecks.assertBatchesKeepTheirCodecs(node.addresses(), 1);
            SchedulesAndQueuesChecks.assertUsable(node.addresses().url(), 1);
        }
    }
}
