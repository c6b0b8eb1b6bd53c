package io.mq.bench.features;

import io.mq.testkit.process.Login;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses Kafka's Java clients, with their default settings except for the size of a request. */
record KafkaDriver(Map<String, Object> settings, Admin admin) implements Driver {

    private static final int REQUEST_BYTES_MAX = 9 << 20;

    static KafkaDriver connect(List<String> addresses, Login login) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                addresses,
                "max.request.size",
                REQUEST_BYTES_MAX,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest"));
        login.user()
                .ifPresent(user -> settings.putAll(Map.of(
                        "security.protocol", "SASL_SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location",
                                login.authorities().orElseThrow().toString(),
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config",
                                "%s required username=\"%s\" password=\"%s\";"
                                        .formatted(PlainLoginModule.class.getName(), user, login.password()))));
        return new KafkaDriver(settings, Admin.create(settings));
    }

    @Override
    public void publish(String topic, Messages messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = producer(settings)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int number = 0; number < messages.count(); number++) {
                sent.add(producer.send(record(topic, messages, number)));
            }
            for (Future<RecordMetadata> result : sent) {
                result.get();
            }
        }
    }

    @Override
    public void publishEach(String topic, Messages messages) throws Exception {
        Map<String, Object> withoutLinger = new HashMap<>(settings);
        withoutLinger.put("linger.ms", 0);
        try (KafkaProducer<String, byte[]> producer = producer(withoutLinger)) {
            for (int number = 0; number < messages.count(); number++) {
                producer.send(record(topic, messages, number)).get();
            }
        }
    }

    private static KafkaProducer<String, byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<String, byte[]> record(String topic, Messages messages, int number) {
        return new ProducerRecord<>(topic, messages.key(number).orElse(null), messages.payload(number));
    }

    @Override
    public void read(String topic, int partitions, String group, Tally tally) {
        Map<String, Object> inGroup = new HashMap<>(settings);
        inGroup.put("group.id", group);
        // Otherwise closing waits for the fetch that is pending at the log's end.
        inGroup.put("fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(inGroup, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            while (tally.missing() > 0) {
                consumer.poll(Tally.POLL).forEach(record -> tally.add(record.value()));
            }
            consumer.commitSync();
        }
    }

    @Override
    public void createTopic(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.empty())))
                .all()
                .get();
    }

    @Override
    public void deleteTopic(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
    }

    @Override
    public int describeTopic(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .size();
    }

    @Override
    public int listTopics() throws Exception {
        return admin.listTopics().names().get().size();
    }

    @Override
    public long describeGroup(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .iterator()
                .next()
                .offset();
    }

    @Override
    public void commit(String topic, String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    @Override
    public void close() {
        admin.close();
    }
}
