package io.mq.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ResidentMemoryTest {

    /**
     * The number of bytes by which the reported peak may be too low. Linux first counts new pages per CPU. It includes
     * these pending counts in the current resident size, but not in the peak.
     */
    private static final long PAGES_NOT_YET_IN_THE_PEAK = 4 << 20;

    @TempDir
    private Path proc;

    @Test
    void procKilobytesAreReadAs1024Bytes() throws IOException {
        Files.writeString(proc.resolve("status"), """
                Name:\tjava
                VmPeak:\t 9000000 kB
                VmHWM:\t  420000 kB
                VmRSS:\t    1000 kB
                RssAnon:\t     900 kB
                """);
        ResidentMemory memory = new ResidentMemory(proc);

        assertThat(memory.bytes()).hasValue(1_024_000);
        assertThat(memory.peakBytes()).hasValue(430_080_000);
    }

    @Test
    void unavailableValuesAreEmpty() throws IOException {
        assertThat(new ResidentMemory(proc.resolve("gone")).peakBytes()).isEmpty();

        Files.writeString(proc.resolve("status"), "Name:\tkthread\n");
        assertThat(new ResidentMemory(proc).bytes()).isEmpty();
    }

    @Test
    void peakIsReset() throws IOException {
        Path command = Files.createFile(proc.resolve("clear_refs"));

        new ResidentMemory(proc).resetPeak();

        assertThat(command).hasContent("5");
    }

    @Test
    void peakIsReportedEvenIfResetFails() throws IOException {
        Files.writeString(proc.resolve("status"), "VmHWM:\t 420000 kB\n");
        Files.createDirectory(proc.resolve("clear_refs"));
        ResidentMemory memory = new ResidentMemory(proc);

        assertThatCode(memory::resetPeak).doesNotThrowAnyException();

        assertThat(memory.peakBytes()).hasValue(430_080_000);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void peakIsRoughlyAtLeastTheCurrentSize() {
        ResidentMemory memory = ResidentMemory.of(ProcessHandle.current().pid());

        long now = memory.bytes().orElseThrow();
        assertThat(now).isPositive();
        assertThat(memory.peakBytes().orElseThrow()).isGreaterThan(now - PAGES_NOT_YET_IN_THE_PEAK);
    }
}
