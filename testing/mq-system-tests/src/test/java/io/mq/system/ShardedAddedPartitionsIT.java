package io.mq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Partitioner;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.Published;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer that was opened before its topic, which spans several shards, gained partitions. */
class ShardedAddedPartitionsIT {
    private static final int KEYS = 20;
    private static final int MESSAGES = 200;

    @Test
    void nextSendsGoToTheNewPartitionsInOrder(@TempDir Path directory) throws IOException {
        try (StallableNode node = new StallableNode(directory);
                MqClient client = MqClient.forTarget(node.grpcAddress()).build()) {
            for (String topic : List.of("plain", "ids")) {
                node.createTopic(topic, 0);
                Producer producer = client.producer(topic);
                node.broker().topics().alter(topic, 7, TopicConfig.DEFAULTS).join();

                List<CompletableFuture<Published>> sent = IntStream.range(0, MESSAGES)
                        .mapToObj(i -> {
                            Message message = Message.of("m").withKey("k" + i % KEYS);
                            return producer.send(topic.equals("ids") ? message.withDeduplicationId("id" + i) : message);
                        })
                        .toList();

                for (int i = 0; i < MESSAGES; i++) {
                    Published published = sent.get(i).join();
                    assertThat(published.partition())
                            .as("message %d in '%s'", i, topic)
                            .isEqualTo(new Partitioner().choose(Optional.of(UTF_8.encode("k" + i % KEYS)), 7));
                    if (i >= KEYS) {
                        assertThat(published.offset())
                                .isGreaterThan(sent.get(i - KEYS).join().offset());
                    }
                }
                assertThat(client.admin().describeTopic(topic).join().messages())
                        .isEqualTo(MESSAGES);
            }
        }
    }
}
