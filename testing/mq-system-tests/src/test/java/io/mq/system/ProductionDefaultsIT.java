package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.mq.embedded.EmbeddedBroker;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.SubscribeRequest;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warm-up, which the other tests' JVM options turn off, and direct I/O, which needs more data than they write. */
class ProductionDefaultsIT {

    private static final int MESSAGES = 20;

    @Test
    void warmUpLeavesNoTraceAndDirectWritesSurviveAKill(@TempDir Path directory) throws Exception {
        assumeTrue(Runtime.getRuntime().availableProcessors() > 1);
        ServerOptions options = ServerOptions.in(directory).asShipped().with("mq.storage.segment-bytes", "1MiB");

        try (ServerProcess server = ServerProcess.start(options);
                TestClient client = new TestClient(server.grpcAddress())) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> server.errors().contains("The warm-up")
                            && Files.notExists(options.dataDirectory().resolve("runtime/domain/warm-up")));

            assertThat(server.errors()).contains("The warm-up took");
            assertThat(client.calls()
                            .listTopics(ListTopicsRequest.getDefaultInstance())
                            .getTopicsList())
                    .isEmpty();
            assertThat(metric(server, "mq_journal_commands_total")).isLessThan(10);

            client.createTopic("large", 1);
            for (int i = 0; i < MESSAGES; i++) {
                client.publish("large", payload(i));
            }
            assertThat(metric(server, "mq_storage_direct_bytes_total") > 0)
                    .isEqualTo(Files.getFileStore(directory).type().matches("ext4|xfs"));
            server.kill();
        }

        try (EmbeddedBroker node = EmbeddedBrokers.like(options).start();
                TestClient client = new TestClient(node.grpcAddress())) {
            var messages = client.calls()
                    .subscribe(SubscribeRequest.newBuilder()
                            .setTopic("large")
                            .setConsumerGroup("check")
                            .build());
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(messages.next().getPayload()).isEqualTo(payload(i));
            }
        }
    }

    private static ByteString payload(int number) {
        byte[] bytes = new byte[300_000 + number];
        new Random(number).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static double metric(ServerProcess server, String name) throws Exception {
        try (RestClient rest = new RestClient(server.httpUrl())) {
            return rest.get("/metrics")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
