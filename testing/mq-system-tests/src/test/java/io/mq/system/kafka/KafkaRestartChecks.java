package io.mq.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** Kafka's Java clients across a SIGKILL of the server. They share the kill of {@code RestartIT}, to save a start. */
public final class KafkaRestartChecks extends WithKafka {

    /** Outlasts a restart on a loaded machine. */
    private static final int SEND_TIMEOUT_MILLIS = 600_000;

    private List<Consumer<String, String>> members;
    private FutureTask<RecordMetadata> during;

    public void consumeAndCommit() throws Exception {
        connect("kafka", Map.of("max.block.ms", SEND_TIMEOUT_MILLIS, "delivery.timeout.ms", SEND_TIMEOUT_MILLIS));
        createTopic(name, 1);
        members = List.of(member("classic"), member("consumer"));
        send("before");
        for (Consumer<String, String> member : members) {
            assertThat(values(member, 1)).containsExactly("before");
            member.commitSync();
        }
    }

    public void sendWhileTheServerIsDown() {
        // If the producer has already dropped its metadata, send() blocks until the server is back.
        during = new FutureTask<>(
                () -> producer.send(new ProducerRecord<>(name, "during")).get());
        new Thread(during).start();
    }

    public void assertRecovered() throws Exception {
        assertThat(during.get().offset()).isOne();
        assertThat(values(reader(name), 2)).containsExactly("before", "during");
        TopicPartition partition = new TopicPartition(name, 0);
        for (Consumer<String, String> member : members) {
            String group = member.groupMetadata().groupId();
            assertThat(admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(partition)
                            .offset())
                    .isOne();
            assertThat(values(member, 1)).containsExactly("during");
        }
    }

    public void disconnect() throws Exception {
        closeAll();
    }
}
