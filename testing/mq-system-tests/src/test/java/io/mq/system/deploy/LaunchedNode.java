package io.mq.system.deploy;

import io.mq.system.Archives;
import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.jboss.shrinkwrap.api.Archive;

/** A node started with extra options, whose standard output and standard error go to one file. */
record LaunchedNode(Process process, Path log, String url) implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    static LaunchedNode launch(ServerOptions options, String... more) throws IOException {
        String http = "127.0.0.1:" + Ports.free();
        List<String> command = new ArrayList<>(
                options.withArguments("--addr", "127.0.0.1:0", "--http-addr", http, "--data-dir", "data")
                        .command());
        command.addAll(List.of(more));
        Path log = options.directory().resolve("server.log");
        Process process = new ProcessBuilder(command)
                .directory(options.directory().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new LaunchedNode(process, log, "http://" + http);
    }

    /** Writes an archive to a node's working directory, and returns the file name. */
    static String export(Archive<?> archive, Path directory) throws IOException {
        Archives.write(archive, directory.resolve(archive.getName()));
        return archive.getName();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Waits until the node is ready or has exited, and returns its output. */
    String awaitOutcome() throws IOException {
        Awaitility.await().atMost(TIMEOUT).until(() -> !process.isAlive() || output().contains("Press Ctrl-C"));
        return output();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
