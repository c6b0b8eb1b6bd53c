package io.mq.system.kafka.move;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Kafka or mq, as one user's clients see it. The alias is its name in MirrorMaker's settings. */
record Site(String alias, String address, Map<String, String> security) {

    static final Duration TIMEOUT = Duration.ofMinutes(10);
    static final Duration POLL = Duration.ofMillis(200);

    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .atMost(TIMEOUT);
    }

    Admin admin() {
        return Admin.create(with(Map.of()));
    }

    Producer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(with(more), new StringSerializer(), new StringSerializer());
    }

    Consumer<String, String> consumer(Map<String, Object> more) {
        return new KafkaConsumer<>(with(more), new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> with(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(security);
        settings.put("bootstrap.servers", address);
        for (String timeout : List.of("default.api.timeout.ms", "delivery.timeout.ms", "max.block.ms")) {
            settings.put(timeout, (int) TIMEOUT.toMillis());
        }
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        settings.putAll(more);
        return settings;
    }

    /** Reads the partitions from their start to their end, and returns the records by offset. */
    Map<TopicPartition, NavigableMap<Long, Content>> read(Set<TopicPartition> partitions) {
        Map<TopicPartition, NavigableMap<Long, Content>> logs = new HashMap<>();
        partitions.forEach(partition -> logs.put(partition, new TreeMap<>()));
        try (Consumer<String, String> consumer = consumer(Map.of())) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            await("the end of the topics in " + alias)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                            logs.get(new TopicPartition(record.topic(), record.partition()))
                                    .put(
                                            record.offset(),
                                            Content.of(
                                                    record.timestamp(),
                                                    record.key(),
                                                    record.value(),
                                                    record.headers()));
                        }
                        return partitions.stream()
                                .allMatch(partition -> consumer.position(partition) >= ends.get(partition));
                    });
        }
        return logs;
    }
}
