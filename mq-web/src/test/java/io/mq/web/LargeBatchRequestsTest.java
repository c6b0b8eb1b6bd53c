package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Leadership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the default message size limit and the memory budget of a 256 MiB heap. */
class LargeBatchRequestsTest {

    private WebFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new WebFixture(
                directory,
                Leadership.ALONE,
                Map.of(
                        "mq.access.sign-in", "off",
                        "mq.journal.file-bytes", "32MiB",
                        "mq.limits.message-bytes-max", "8MiB",
                        "mq.limits.in-flight-bytes-max", "16MiB"),
                256 << 20);
        post(201, "", "{\"name\": \"t\", \"partitions\": 4}");
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void onlyASingleMessageMayExceedWhatGrpcClientsReceiveByDefault() throws IOException {
        assertThat(post(413, "/t/messages/batch", lines(0, 3200))).contains("3145728 bytes for one partition");
        post(201, "/t/messages/batch", "{\"payload\":\"" + "AAAA".repeat((8 << 20) / 3) + "\"}");
    }

    @Test
    void largestBodyIsStored() throws IOException {
        post(201, "/t/messages/batch", lines(0, 2900) + lines(1, 2900) + lines(2, 2900) + lines(3, 2900));
    }

    private static String lines(int partition, int count) {
        return "{\"partition\":%d,\"encoding\":\"utf8\",\"payload\":\"€%s\"}\n"
                .formatted(partition, "a".repeat(1000))
                .repeat(count);
    }

    private String post(int status, String path, String body) throws IOException {
        RawHttp.Answer answer = new RawHttp(node.address())
                .send("POST", "/api/v1/topics" + path, body.getBytes(UTF_8), "Content-Type: application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        return answer.body();
    }
}
