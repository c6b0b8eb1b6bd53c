package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files, names and variables as people have them. */
@SharesMachine
class SurroundingsIT {

    @TempDir
    private Path directory;

    @Test
    void launcherAndApplicationFindTheSameDataDirectoryWhateverItIsCalled() throws IOException {
        String settings = "\uFEFFmq.data-dir = \"${PLACE}/Größe & mehr %20\"\r\n";
        Files.write(directory.resolve("mq.properties"), settings.getBytes(StandardCharsets.UTF_16LE));
        ServerOptions options = ServerOptions.in(directory)
                .withArguments("--addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0", "--config", "mq.properties")
                .launchedBy(List.of("env", "LC_ALL=C.UTF-8", "PLACE=" + directory, "MQ_DATA_DIR="));

        try (ServerProcess server = ServerProcess.start(options);
                TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("topic", 1);
            assertThat(client.publish("topic", "first").getOffset()).isZero();
            server.kill();
        }
        try (ServerProcess server = ServerProcess.start(options);
                TestClient client = new TestClient(server.grpcAddress())) {
            assertThat(client.publish("topic", "second").getOffset()).isEqualTo(1);
        }

        assertThat(options.dataDirectory()).doesNotExist();
    }
}
