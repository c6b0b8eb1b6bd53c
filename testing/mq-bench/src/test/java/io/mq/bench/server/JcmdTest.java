package io.mq.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.testkit.process.Jcmd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JcmdTest {

    private final Jcmd jcmd = Jcmd.find().orElseThrow();

    @Test
    void heapDumpPathMayContainSpaces(@TempDir Path directory) throws IOException {
        Path dump = Files.createFile(directory.resolve("old dump.hprof"));

        jcmd.dumpHeap(ProcessHandle.current().pid(), dump);

        assertThat(dump).isNotEmptyFile();
    }

    @Test
    void failsForNonexistentProcess() {
        assertThatIOException()
                .isThrownBy(() -> jcmd.startLocalAgent(Integer.MAX_VALUE))
                .withMessageContaining("start_local' exited with status 1");
    }
}
