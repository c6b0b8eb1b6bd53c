package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.system.process.Ports;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
import io.mq.web.RawHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that stops tells no HTTP client that there is nothing: clients would believe it. */
@SharesMachine
class HttpStopIT {

    private static final int NO_ANSWER = 0;
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final InetSocketAddress address = new InetSocketAddress("127.0.0.1", Ports.free());

    @TempDir
    private Path directory;

    @Test
    void earlyConnectionIsServedAndRequestsToANodeThatStopsAreAnsweredByItOrByNobody() throws Exception {
        ServerOptions options = ServerOptions.in(directory)
                .withArguments(
                        "--addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:" + address.getPort(), "--data-dir", "data");
        try (ServerProcess server = ServerProcess.launch(options)) {
            // Keeps one HTTP/2 connection, which it opens before the application is there.
            RestClient early = new RestClient("http://127.0.0.1:" + address.getPort());
            await().atMost(TIMEOUT)
                    .pollInterval(PAUSE)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> early.get("/api/v1/health").statusCode() == OK);
            server.awaitReady();
            assertThat(early.json("POST", "/api/v1/topics", "{\"name\": \"t\"}").statusCode())
                    .isEqualTo(201);

            server.terminate();

            assertThat(statusesUntil(NO_ANSWER)).isSubsetOf(NO_ANSWER, OK, UNAVAILABLE);
        }
    }

    private Set<Integer> statusesUntil(int last) {
        Set<Integer> seen = new TreeSet<>();
        await().atMost(TIMEOUT).pollInterval(PAUSE).until(() -> {
            int status = status();
            seen.add(status);
            return status == last;
        });
        return seen;
    }

    private int status() {
        try {
            return new RawHttp(address)
                    .send("GET", "/api/v1/topics", new byte[0])
                    .status();
        } catch (IOException e) {
            return NO_ANSWER;
        }
    }
}
