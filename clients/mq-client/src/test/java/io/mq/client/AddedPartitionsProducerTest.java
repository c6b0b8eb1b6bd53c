package io.mq.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Partitioner;
import io.mq.core.message.topic.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer that was opened before its topic gained partitions. */
class AddedPartitionsProducerTest extends WithRealBroker {
    private static final int KEYS = 20;

    /** Adds partitions whatever the topic contains, as Kafka's clients may. */
    private void growTo(int partitions) {
        broker.core().topics().alter(TOPIC, partitions, TopicConfig.DEFAULTS).join();
    }

    private static Message message(int number) {
        return Message.of("m" + number).withKey("k" + number % KEYS);
    }

    private static int partitionOf(int number, int partitions) {
        return new Partitioner().choose(Optional.of(UTF_8.encode("k" + number % KEYS)), partitions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nextSendsGoToTheNewPartitionsInOrder(boolean hasIds) {
        growTo(4);

        List<CompletableFuture<Published>> sent = IntStream.range(0, 2000)
                .mapToObj(i -> hasIds ? message(i).withDeduplicationId("id" + i) : message(i))
                .map(producer::send)
                .toList();
        List<CompletableFuture<Published>> pinned = IntStream.range(0, KEYS)
                .mapToObj(i -> producer.send(message(i).toPartition(0)))
                .toList();
        producer.flush();

        assertThat(sent).allMatch(CompletableFuture::isDone);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).join().partition()).isEqualTo(partitionOf(i, 4));
            if (i >= KEYS) {
                assertThat(sent.get(i).join().offset())
                        .isGreaterThan(sent.get(i - KEYS).join().offset());
            }
        }
        assertThat(pinned).map(each -> each.join().partition()).containsOnly(0);
        assertThat(stored(TOPIC)).isEqualTo(2000 + KEYS);
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void busyProducerStoresEachMessageOnceAndNeverReturnsToAnOldPartition() {
        CompletableFuture<Void> grown = CompletableFuture.runAsync(
                () -> IntStream.rangeClosed(2, 6).forEach(partitions -> {
                    growTo(partitions);
                    eventually(() -> assertThat(producer.partitions()).isEqualTo(partitions));
                }),
                task -> new Thread(task).start());
        List<CompletableFuture<Published>> sent = new ArrayList<>();
        while (!grown.isDone()) {
            sent.add(producer.send(message(sent.size())));
            // Bounds the number of messages, and keeps several batches pending.
            sent.get(Math.max(0, sent.size() - 5000)).join();
        }
        grown.join();
        producer.flush();

        int[] counts = new int[KEYS];
        for (int i = 0; i < sent.size(); i++) {
            Published published = sent.get(i).join();
            int count = Math.max(1, counts[i % KEYS]);
            while (count <= 6 && partitionOf(i, count) != published.partition()) {
                count++;
            }
            assertThat(count).isLessThanOrEqualTo(6);
            counts[i % KEYS] = count;
        }
        assertThat(stored(TOPIC)).isEqualTo(sent.size());
    }

    @Test
    void idleProducerLearnsOfThem() {
        growTo(3);

        eventually(() -> assertThat(producer.partitions()).isEqualTo(3));
        assertThat(producer.send(Message.of("m").toPartition(2)).join().partition())
                .isEqualTo(2);
    }
}
