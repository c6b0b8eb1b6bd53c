package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a log group whose filter leaves offset gaps before, between and after its messages. */
class FilteredConsumerTest extends WithRealBroker {

    private static final String READERS = "readers";
    private static final int COUNT = 600;

    private final List<Long> read = new CopyOnWriteArrayList<>();
    private Consumer consumer;

    @BeforeEach
    void open() {
        admin.alterGroup(READERS, GroupSettings.LOG.withFilter("wanted = 'true'"))
                .join();
        publishRound();
        // Use far less credit than the filtered-out messages would need, to check that they consume no credit.
        consumer = client.consumer(ConsumerConfig.group(READERS, TOPIC)
                .credit(2000, 10)
                .autoCommit(Duration.ofMillis(20))
                .build());
    }

    private static boolean isWanted(long offset) {
        return offset % 10 == 3 || offset % 10 == 4;
    }

    private static List<Long> wanted(long from, long to) {
        return LongStream.range(from, to)
                .filter(FilteredConsumerTest::isWanted)
                .boxed()
                .toList();
    }

    private void publishRound() {
        for (int i = 0; i < COUNT; i++) {
            var _ = producer.send(Message.of("m").withHeader("wanted", Boolean.toString(isWanted(i))));
        }
        producer.flush();
    }

    private List<Long> polled() {
        consumer.poll(Duration.ofMillis(10)).forEach(message -> read.add(message.offset()));
        return read;
    }

    private void awaitLastCommitted() {
        eventually(() -> assertThat(admin.offsets(TOPIC, READERS).join().get(0).committed())
                .hasValue(read.getLast() + 1));
    }

    @Test
    void pollAndSeekSkipFilteredOffsets() {
        eventually(() -> assertThat(polled()).isEqualTo(wanted(0, COUNT)));
        consumer.commitSync();
        awaitLastCommitted();
        read.clear();

        consumer.seek(new TopicPartition(TOPIC, 0), StartFrom.offset(507)).join();

        eventually(() -> assertThat(polled()).isEqualTo(wanted(507, COUNT)));
    }

    @Test
    void listenerReceivesEachMessageOnceAcrossBrokerRestart() throws IOException {
        consumer.listen(message -> read.add(message.offset()));
        eventually(() -> assertThat(read).isEqualTo(wanted(0, COUNT)));
        awaitLastCommitted();

        broker.stop();
        broker.start();
        publishRound();

        eventually(() -> assertThat(read).isEqualTo(wanted(0, 2 * COUNT)));
    }
}
