package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.Leadership;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.web.RawHttp.Answer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestsTest extends RequestsContract {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private static Path directory;

    private WebFixture fixture;

    @Override
    public InetSocketAddress server() throws IOException {
        fixture = new WebFixture(directory, Leadership.ALONE);
        return fixture.address();
    }

    @Test
    void abortedUploadsReleaseTheirMemory() throws IOException {
        String head = "POST /api/v1/topics/t/messages HTTP/1.1\r\nHost: mq\r\nContent-Length: 1000000\r\n\r\n";
        MemoryAccount requests = fixture.broker().memory().account(Share.HTTP_REQUESTS);
        for (int i = 0; i < 10; i++) {
            try (Socket client = new Socket()) {
                client.connect(fixture.address());
                client.getOutputStream().write((head + "x".repeat(200_000)).getBytes(StandardCharsets.UTF_8));
                await().atMost(TIMEOUT).until(() -> requests.used() >= 200_000);
            }
            await().atMost(TIMEOUT).until(() -> requests.used() == 0);
        }

        Answer answer = new RawHttp(fixture.address()).send("POST", "/api/v1/topics/t/messages", new byte[90_000]);

        assertThat(answer.status()).isEqualTo(201);
    }

    @AfterAll
    void stop() throws IOException {
        fixture.close();
    }
}
