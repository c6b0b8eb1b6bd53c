package io.mq.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.bench.process.CleanupStack;
import io.mq.testkit.cluster.FaultShim;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class FsyncDelayTest {

    @TempDir
    Path directory;

    @BeforeAll
    static void assumeCompiler() {
        assumeTrue(FaultShim.isPossible());
    }

    /** Checks only a lower bound, which holds on a busy machine too. */
    @Test
    void launchedProcessWaitsAtEachKindOfSync() throws IOException {
        FsyncDelay delay = CommandLine.populateCommand(new FsyncDelay(), "--fsync-delay=95ms");
        List<String> launcher = delay.launcher();
        for (String call : List.of("fsync", "fdatasync")) {
            List<String> command = new ArrayList<>(launcher);
            command.addAll(List.of("dd", "if=/dev/null", "of=" + directory.resolve(call), "conv=" + call));
            long start = System.nanoTime();
            Programs.run(command);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(95));
        }
        assertThat(delay.toResults()).containsEntry("fsync_delay_ms", 95L);
    }

    @Test
    void libraryThatTheLinkerWouldSkipIsRefused() throws IOException {
        FaultShim shim = FaultShim.build(directory.resolve("with space"));

        assertThatThrownBy(shim::sharedCommandPrefix).hasMessageContaining("cannot be preloaded");
    }

    @Test
    void runningServerCannotBeDelayed() {
        ServerMixin server = CommandLine.populateCommand(new ServerMixin(), "--server=unused", "--fsync-delay=2ms");

        assertThatThrownBy(() -> server.open(new CleanupStack()))
                .hasMessageContaining("--fsync-delay applies only to a server that");
    }
}
