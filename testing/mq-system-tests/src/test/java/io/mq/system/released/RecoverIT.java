package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.InProcessNode;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recovers or restores a released version's cluster with the server jar, and starts a node on the result. */
class RecoverIT {

    @TempDir
    private Path work;

    private String recover(ServerOptions options, int status, String... more) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                options.jar().toString(),
                "recover",
                "--data-dir",
                options.dataDirectory().toString()));
        words.addAll(List.of(more));
        return run(words, status);
    }

    private static String run(List<String> words, int status) throws IOException, InterruptedException {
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

        try (ServerProcess server = ServerProcess.start(options)) {
            // The epochs differ, because a recovery fences the producers.
            assertThat(Promises.read(recorded.resolve("cluster-node.txt")).brokenBy(Contents.read(server)))
                    .allMatch(difference -> difference.contains("epoch"));
            assertThat(recover(options, 3, "--dry-run")).contains("in use");
        }
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({"recover --yes, old", "snapshot restore, new"})
    void tiersTransactionsAndSubscriptionsOfVersion040Survive(String command, String directory) throws Exception {
        ServerOptions old =
                new ReleaseInspector(Path.of("released", "0.4.0"), work).options(ReleaseInspector.CLUSTER_NODE, "old");
        ServerOptions options = ReleaseInspector.withoutSignIn(old).inDirectory(work.resolve(directory));
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("--data-dir", options.dataDirectory().toString()));
        run(options.offline(words).command(), 0);

        try (InProcessNode node = InProcessNode.start(options)) {
            StoreAndMessagingChecks.assertUsable(node.grpcAddress(), 0);
        }
    }
}
