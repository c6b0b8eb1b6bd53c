package io.mq.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.system.SharedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** Gives each test Kafka's Java clients for the shared server, and a name for its topic and group. */
@ExtendWith(SharedServer.class)
abstract class WithKafka {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    String name;
    Admin admin;
    Producer<String, String> producer;

    @BeforeEach
    void open(TestInfo test) throws IOException {
        SharedServer.running();
        connect(
                test.getTestMethod().orElseThrow().getName() + "-"
                        + Integer.toHexString(test.getDisplayName().hashCode()),
                Map.of());
    }

    void connect(String topicAndGroup, Map<String, ?> producerSettings) {
        name = topicAndGroup;
        admin = closedLater(Admin.create(settings(Map.of())));
        producer = closedLater(
                new KafkaProducer<>(settings(producerSettings), new StringSerializer(), new StringSerializer()));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    <T extends AutoCloseable> T closedLater(T one) {
        opened.push(one);
        return one;
    }

    static Map<String, Object> settings(Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", SharedServer.kafkaAddress());
        return settings;
    }

    void createTopic(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
    }

    /** Sends records whose key and value are both the text, and waits for the acknowledgements. */
    void send(String... texts) throws Exception {
        for (String text : texts) {
            producer.send(new ProducerRecord<>(name, text, text)).get();
        }
    }

    Consumer<String, String> consumer(Map<String, String> more) {
        Map<String, Object> settings = settings(more);
        settings.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", "false"));
        return closedLater(new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
    }

    Consumer<String, String> member(String protocol) {
        Consumer<String, String> member = consumer(Map.of("group.id", name + protocol, "group.protocol", protocol));
        member.subscribe(List.of(name));
        return member;
    }

    /** Returns a consumer at the start of a topic's first partition, without a group. */
    Consumer<String, String> reader(String topic) {
        Consumer<String, String> consumer = consumer(Map.of("allow.auto.create.topics", "false"));
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    /** Polls until at least this many records have arrived. */
    static List<ConsumerRecord<String, String>> receive(Consumer<String, String> consumer, int count) {
        List<ConsumerRecord<String, String>> received = new ArrayList<>();
        eventually().untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(received::add);
            assertThat(received).hasSizeGreaterThanOrEqualTo(count);
        });
        return received;
    }

    static List<String> values(Consumer<String, String> consumer, int count) {
        return receive(consumer, count).stream().map(ConsumerRecord::value).toList();
    }

    static ConditionFactory eventually() {
        return await().pollInSameThread().pollInterval(Duration.ofMillis(10)).atMost(PATIENCE);
    }
}
