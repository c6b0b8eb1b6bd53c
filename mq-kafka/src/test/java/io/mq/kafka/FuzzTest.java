package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Fuzzer} in a JVM with a heap of 256 MiB. The properties of {@code Seeds} select other seeds. */
@Tag("slow")
class FuzzTest {

    @Test
    void mutatedRequestsHarmOnlyTheirOwnConnections(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError"));
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("mq.test."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Fuzzer.class.getName()));
        Path output = directory.resolve("output");

        Process fuzzer = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = fuzzer.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
            System.out.print(Files.readString(output));
        } finally {
            fuzzer.destroyForcibly();
        }
    }
}
