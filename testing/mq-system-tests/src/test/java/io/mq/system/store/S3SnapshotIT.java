package io.mq.system.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.mq.testkit.process.SeaweedFs;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the packaged node and the offline commands, which have different class paths, can both use S3. */
class S3SnapshotIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void snapshotInS3IsRestoredWithoutReadingAwsProfiles(@TempDir Path directory) throws Exception {
        Path profile = Files.writeString(directory.resolve("profile"), "[the SDK fails if it parses this");
        try (SeaweedFs s3 = SeaweedFs.start(directory.resolve("seaweed"))) {
            ServerOptions options = ServerOptions.in(directory)
                    .with(s3.settings("node"))
                    .with("aws.configFile", profile.toString())
                    .with("aws.sharedCredentialsFile", profile.toString())
                    .with("aws.defaultsMode", "invalid");
            try (ServerProcess node = ServerProcess.start(options)) {
                send(node, "POST", "snapshots");
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(JsonParser.parseString(send(node, "GET", "snapshots"))
                                        .getAsJsonObject()
                                        .getAsJsonArray("snapshots"))
                                .hasSize(1));
                assertThat(send(node, "GET", "snapshots/status") + node.errors())
                        .contains("s3://mq-test/node")
                        .doesNotContain(SeaweedFs.SECRET_KEY);
            }
            try (ServerProcess restore =
                    ServerProcess.launch(options.withArguments("snapshot", "restore", "--data-dir", "restored"))) {
                assertThat(restore.awaitExit(TIMEOUT)).as(restore.errors()).contains(0);
            }
        }
    }

    private String send(ServerProcess node, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.httpUrl()).resolve("/api/v1/" + path))
                .method(method, BodyPublishers.noBody())
                .build();
        var response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
        return response.body();
    }
}
