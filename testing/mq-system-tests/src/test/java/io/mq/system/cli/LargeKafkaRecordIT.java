package io.mq.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.system.released.RestNode;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a Kafka record that fits its topic only when compressed through mq's own features. */
class LargeKafkaRecordIT extends WithNode {

    private static final String LARGE = "x".repeat(2_000_000);
    private static final long COMPRESSED_BYTES_MAX = 5_000;

    private static RestNode node;

    LargeKafkaRecordIT() {
        super(node.addresses().url());
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = RestNode.start(ServerOptions.in(directory)
                .withKafka()
                .with("mq.retention.interval", "100ms")
                .with("mq.checkpoint.interval", "1s"));
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    /** Creates the topic with one batch, whose records share a key. LZ4 alone would not make it small enough. */
    private void produce(String policy, String... values) throws Exception {
        Map<String, Object> client = Map.of(
                "bootstrap.servers",
                node.addresses().kafka(),
                "compression.type",
                "lz4",
                "max.request.size",
                4 << 20,
                "batch.size",
                3 << 20,
                "linger.ms",
                60_000);
        Map<String, String> settings =
                Map.of("max.message.bytes", "1048588", "compression.type", "zstd", "cleanup.policy", policy);
        try (Admin admin = Admin.create(client);
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
            for (String value : values) {
                var _ = producer.send(new ProducerRecord<>(name, "key", value));
            }
        }
    }

    private void assertPrintsTheRecord(String line) {
        // A failed comparison of the texts would print megabytes.
        assertThat(run(line).ok().contains(LARGE)).as(line).isTrue();
    }

    @Test
    void recordIsDeadLetteredEditedAndRedriven() throws Exception {
        produce("delete", LARGE);
        run("group create NAME --queue --topic NAME").ok();
        assertPrintsTheRecord("message get NAME 0");

        run("consume NAME --group NAME --count 1 --exec 'cat >/dev/null; exit 65'");
        awaitWithTimeout().until(() -> run("message get NAME.dlq 0").status() == 0);
        assertPrintsTheRecord("consume NAME.dlq --exit");
        run("dead-letters edit NAME --message 0:0 --header checked=yes").ok();
        run("dead-letters redrive NAME").ok();

        assertPrintsTheRecord("consume NAME --group NAME --count 1");
    }

    @Test
    void recordStaysCompressedThroughCompactionAndCanBeRestored() throws Exception {
        produce("compact", "replaced", LARGE);

        run("topic alter NAME --compaction-lag-max 1s").ok();
        awaitWithTimeout().until(() -> run("message get NAME 0").status() == 1);
        run("backup save NAME " + file("saved.jsonl")).ok();
        run("backup restore " + file("saved.jsonl") + " NAME-copy").ok();

        assertThat(json("topic describe NAME").number("bytes")).isLessThan(COMPRESSED_BYTES_MAX);
        assertPrintsTheRecord("consume NAME-copy --exit");
    }
}
