package io.mq.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuTimeTest {

    @Test
    void onlyLiveCompilerThreadsCountAsCompilerTime(@TempDir Path directory) throws IOException {
        Path stat = directory.resolve("stat");
        String fields = " S 1 7 7 0 -1 4194368 900 0 0 0 120 3 55 66 20 0";

        assertThat(CpuTime.compilerNanos(stat)).isZero();
        assertThat(CpuTime.compilerNanos(Files.writeString(stat, "9 (mq-journal)" + fields)))
                .isZero();
        assertThat(CpuTime.compilerNanos(Files.writeString(stat, "9 (C2 CompilerThre)" + fields)))
                .isEqualTo(1_230_000_000);
    }
}
