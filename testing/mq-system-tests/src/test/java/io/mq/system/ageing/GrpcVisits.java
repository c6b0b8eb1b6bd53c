package io.mq.system.ageing;

import io.mq.client.CleanupPolicy;
import io.mq.client.CleanupSettings;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.StartFrom;
import io.mq.client.TopicSettings;
import io.mq.client.Transaction;
import java.time.Duration;
import java.util.OptionalInt;

/** Short-lived users of the Java client. */
final class GrpcVisits {

    private GrpcVisits() {}

    /** Leaves a producer, a deduplication id, a priority, a scheduled message and a transactor. */
    static void publish(Visit visit) throws Exception {
        visit.withClient(client -> {
            Message message = Message.of("job").withKey(visit.name());
            Producer producer = client.producer(Visit.TOPIC);
            AgeingNode.get(producer.send(message.withPriority(visit.random().nextInt(10))));
            AgeingNode.get(producer.send(message.withDeduplicationId(visit.name())));
            AgeingNode.get(
                    producer.schedule(message, Duration.ofHours(visit.random().nextInt(1, 24))));
            try (Transaction transaction = client.transaction()) {
                transaction.send(Visit.TOPIC, message);
                transaction.commit();
            }
        });
    }

    /** Leaves a group, with or without commits. */
    static void consume(Visit visit) throws Exception {
        visit.withClient(client -> read(visit, client, Visit.TOPIC));
    }

    private static void read(Visit visit, MqClient client, String topic) {
        Consumer consumer = client.consumer(ConsumerConfig.group(visit.name(), topic)
                .start(StartFrom.earliest())
                .manualCommit()
                .build());
        AgeingNode.await().until(() -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
        if (visit.random().nextBoolean()) {
            consumer.commitSync();
        }
    }

    /** Uses a topic that is then changed and deleted under its producer and its group. */
    static void useOwnTopic(Visit visit) throws Exception {
        String topic = visit.name();
        CleanupPolicy policy = visit.random().nextBoolean() ? CleanupPolicy.COMPACT : CleanupPolicy.DELETE;
        AgeingNode.get(visit.admin().createTopic(topic, 1, TopicSettings.NONE.withCleanup(CleanupSettings.of(policy))));
        visit.withClient(client -> {
            // A compacted topic needs a key, and an unprocessed key would prevent the added partition.
            Message message = Message.of("value");
            AgeingNode.get(
                    client.producer(topic).send(policy == CleanupPolicy.COMPACT ? message.withKey("key") : message));
            read(visit, client, topic);
            if (policy == CleanupPolicy.DELETE) {
                AgeingNode.get(
                        visit.admin().alterTopic(topic, OptionalInt.of(2), TopicSettings.NONE.withDeleteSettled(true)));
            }
            AgeingNode.get(visit.admin().deleteTopic(topic));
        });
    }
}
