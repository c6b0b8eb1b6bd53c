package io.mq.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.testkit.process.Jcmd;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JcmdTest {

    private final Jcmd jcmd = Jcmd.find().orElseThrow();

    @Test
    void collectGarbageReturnsAfterTheGcHasRun() throws IOException {
        long before = gcCount();

        jcmd.collectGarbage(ProcessHandle.current().pid());

        assertThat(gcCount()).isGreaterThan(before);
    }

    private static long gcCount() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    @Test
    void heapDumpPathMayContainSpaces(@TempDir Path directory) throws IOException {
        Path dump = Files.createFile(directory.resolve("old dump.hprof"));

        jcmd.dumpHeap(ProcessHandle.current().pid(), dump);

        assertThat(dump).isNotEmptyFile();
    }

    @Test
    void failsForNonexistentProcess() {
        assertThatIOException()
                .isThrownBy(() -> jcmd.collectGarbage(Integer.MAX_VALUE))
                .withMessageContaining("GC.run' exited with status 1");
    }
}
