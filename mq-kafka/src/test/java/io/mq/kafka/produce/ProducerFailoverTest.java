package io.mq.kafka.produce;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestKafkaCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ProducerFailoverTest {

    private static final int PARTITIONS = 4;
    private static final int RECORDS = 6_000;

    private final TestKafkaCluster cluster = new TestKafkaCluster();

    @Test
    void recordsInFlightAtALeadersStopAreStoredOnceAndInOrder(@TempDir Path directory) throws Exception {
        try (cluster) {
            cluster.start(directory, 2);
            await().atMost(TestKafka.TIMEOUT)
                    .ignoreExceptionsMatching(clusterChange())
                    .untilAsserted(() -> cluster.leader(0)
                            .broker()
                            .topics()
                            .create("t", PARTITIONS, TopicConfig.DEFAULTS)
                            .join());
            String servers = cluster.running().stream()
                    .map(member -> "127.0.0.1:" + member.port())
                    .collect(Collectors.joining(","));
            try (var producer = new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", servers, "batch.size", 500),
                            new IntegerSerializer(),
                            new IntegerSerializer());
                    var consumer = new KafkaConsumer<>(
                            Map.<String, Object>of("bootstrap.servers", servers, "auto.offset.reset", "none"),
                            new IntegerDeserializer(),
                            new IntegerDeserializer())) {
                List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                        .mapToObj(number -> new TopicPartition("t", number))
                        .toList();
                consumer.assign(partitions);
                partitions.forEach(partition -> consumer.seek(partition, 0));
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                List<ConsumerRecord<Integer, Integer>> received = new ArrayList<>();

                send(producer, sent, RECORDS / 3);
                receive(consumer, received, 1);
                send(producer, sent, RECORDS / 3);
                cluster.stop(cluster.leader(1));
                send(producer, sent, RECORDS / 3);

                for (int i = 0; i < RECORDS; i++) {
                    assertThat(sent.get(i).get().offset()).isEqualTo(i / PARTITIONS);
                }
                receive(consumer, received, RECORDS);
                assertThat(received)
                        .hasSize(RECORDS)
                        .allMatch(record -> record.value() == record.offset() * PARTITIONS + record.partition());
                assertThat(consumer.endOffsets(partitions).values()).containsOnly((long) RECORDS / PARTITIONS);
            }
        }
    }

    private static void send(KafkaProducer<Integer, Integer> producer, List<Future<RecordMetadata>> sent, int count) {
        for (int i = 0; i < count; i++) {
            sent.add(producer.send(new ProducerRecord<>("t", sent.size() % PARTITIONS, null, sent.size())));
        }
    }

    private static void receive(
            KafkaConsumer<Integer, Integer> consumer, List<ConsumerRecord<Integer, Integer>> received, int total) {
        await().atMost(TestKafka.TIMEOUT).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(received::add);
            return received.size() >= total;
        });
    }
}
