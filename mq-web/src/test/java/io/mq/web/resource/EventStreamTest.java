package io.mq.web.resource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.web.RawHttp;
import io.mq.web.WebFixture;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventStreamTest {
    private static final int STREAMS_MAX = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final List<Socket> clients = new ArrayList<>();
    private WebFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new WebFixture(directory, Leadership.ALONE);
        // Long names make the events large, so that the buffers are full sooner.
        for (int i = 0; i < 5; i++) {
            byte[] topic = "{\"name\": \"%s\"}"
                    .formatted(Integer.toString(i).repeat(240))
                    .getBytes(US_ASCII);
            new RawHttp(node.address()).send("POST", "/api/v1/topics", topic, "Content-Type: application/json");
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        node.close();
    }

    /** Opens an event stream with the smallest possible receive buffer, and reads only the status. */
    private void openAndStall() throws IOException {
        Socket client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(1);
        client.setSoTimeout((int) TIMEOUT.toMillis());
        client.connect(node.address());
        client.getOutputStream().write("GET /api/v1/events HTTP/1.1\r\nHost: mq\r\n\r\n".getBytes(US_ASCII));
        assertThat(client.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 200");
    }

    private RawHttp.Answer oneEvent() throws IOException {
        return new RawHttp(node.address()).send("GET", "/api/v1/events?count=1", new byte[0]);
    }

    @Test
    void stalledClientsAreDisconnectedToFreeEventStreams() throws IOException {
        for (int i = 0; i < STREAMS_MAX; i++) {
            openAndStall();
        }
        RawHttp.Answer refused = oneEvent();
        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.body()).contains("32 event streams");

        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(oneEvent().body()).contains("event: overview"));
    }
}
