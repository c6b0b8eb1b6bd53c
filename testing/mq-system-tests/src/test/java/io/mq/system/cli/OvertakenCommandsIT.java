package io.mq.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mq.cli.TestShell;
import io.mq.system.released.RestNode;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands that read a topic to its end while its messages are removed. */
class OvertakenCommandsIT extends WithNode {

    private static RestNode node;

    OvertakenCommandsIT() {
        super(node.addresses().url());
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = RestNode.start(ServerOptions.in(directory)
                .with("mq.retention.interval", "100ms")
                .with("mq.checkpoint.interval", "1s"));
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    /** Runs a command, and makes a change after the command has seen the end offsets, but before it reads. */
    private TestShell.Result runOvertaken(String line, Runnable change) throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                if (exchange.getRequestURI().getPath().endsWith("/endpoints")) {
                    change.run();
                }
                HttpURLConnection request = (HttpURLConnection)
                        URI.create(url + exchange.getRequestURI()).toURL().openConnection();
                int status = request.getResponseCode();
                exchange.getResponseHeaders().set("mq-client-version", "accepted");
                exchange.sendResponseHeaders(status, 0);
                try (var body = status == 200 ? request.getInputStream() : request.getErrorStream()) {
                    body.transferTo(exchange.getResponseBody());
                }
            }
        });
        proxy.start();
        try {
            return run(line + " --server http://127.0.0.1:" + proxy.getAddress().getPort());
        } finally {
            proxy.stop(0);
        }
    }

    private void createCompacted() {
        run("topic create NAME --cleanup-policy compact").ok();
        run("publish NAME -K:", "a:a1\nb:b1\nc:c1\n").ok();
    }

    private void updateAndCompact() {
        run("publish NAME -K:", "a:a2\nc:c2\n").ok();
        run("topic alter NAME --compaction-lag-max 1s").ok();
        awaitWithTimeout().until(() -> run("message get NAME 2").status() == 1);
        run("topic alter NAME --compaction-lag-max 1d").ok();
        run("publish NAME -K:", "late:late\n").ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--group NAME", "--from 1h"})
    void consumeReadsOnToTheReplacementsAndNoFurther(String options) throws IOException {
        createCompacted();
        assertThat(runOvertaken("consume NAME -e " + options, this::updateAndCompact)
                        .ok())
                .isEqualTo("b1\na2\nc2\n");
    }

    @Test
    void backupHasEveryKey() throws IOException {
        createCompacted();
        runOvertaken("backup save NAME file", this::updateAndCompact).ok();
        run("backup restore file NAME-copy").ok();
        assertThat(run("consume NAME-copy -e").ok()).isEqualTo("b1\na2\nc2\n");
    }

    @Test
    void explicitEndIsKeptWithAWarning() throws IOException {
        createCompacted();
        TestShell.Result result = runOvertaken("consume NAME --to 3", this::updateAndCompact);
        assertThat(result.ok()).isEqualTo("b1\na2\n");
        assertThat(result.errors()).contains("updated after --to may be missing");
    }

    @Test
    void updatedKeyIsReadIfItsOldMessageIsTrimmed() throws IOException {
        createCompacted();
        TestShell.Result result = runOvertaken("consume NAME -e", () -> {
            run("publish NAME -K:", "a:a2\n").ok();
            run("topic trim NAME --before 1").ok();
        });
        assertThat(result.ok()).isEqualTo("b1\nc1\na2\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"consume NAME -e", "consume NAME -e -g NAME", "consume NAME -e -o 1h", "backup save NAME file"})
    void purgeIsReported(String command) throws IOException {
        topicWith("a\nb\n");
        assertThat(runOvertaken(command, () -> run("topic purge NAME").ok()).failed(0))
                .contains("offsets 0 to 1 were deleted before they were read");
    }

    @Test
    void deletionBeforeTheStartPositionIsNotReported() throws IOException {
        topicWith("a\nb\n");
        assertThat(runOvertaken(
                                "consume NAME -e --from 1",
                                () -> run("topic trim NAME --before 1").ok())
                        .failed(0))
                .isEmpty();
    }
}
