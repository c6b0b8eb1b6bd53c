package io.mq.core.queue.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.error.BrokerException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.lease.OfferFinder.Coverage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which partitions of a large topic a dispatcher's round examines. */
class OfferFinderTest {
    private static final int PARTITIONS = 100;
    private static final WorkRequest REQUEST = new WorkRequest("t", "g", "w", "test", Optional.empty());

    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), new SimulatedDisk());

    private QueueContext context;
    private Topic topic;
    private OfferFinder finder;
    private List<Integer> offered;

    /** A worker without credit, which leaves all messages in the queue. */
    private static final class Spectator implements Worker {
        @Override
        public int availableCredit() {
            return 0;
        }

        @Override
        public void take(LeasedBatch leasedBatch) {
            leasedBatch.release();
        }

        @Override
        public void end(BrokerException reason) {}
    }

    @BeforeEach
    void start() {
        fixture.start();
        fixture.create("t", PARTITIONS);
        context = fixture.broker()
                .queues()
                .join(REQUEST, OptionalInt.empty(), new Spectator())
                .join()
                .context;
        topic = context.state().requireTopic("t");
        finder = new OfferFinder(
                context,
                fixture.broker().queues().dispatchers().scans(),
                "g",
                queue -> new PartitionSource(context, topic, queue, Set.of(), null, null));
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private Coverage round(int firstPartition, int enough) {
        Offers found = new Offers(context, false, false);
        Coverage coverage =
                finder.find(found, topic, context.state().settings("g").retries(), firstPartition, enough);
        offered = found.inServingOrder().stream()
                .map(offer -> offer.queue().partition().partition())
                .toList();
        return coverage;
    }

    private void publishToEachPartition() {
        IntStream.range(0, PARTITIONS).forEach(partition -> fixture.publish("t", partition, "m"));
    }

    @Test
    void roundStopsAtEnoughOffersButIncludesChangedPartitions() {
        publishToEachPartition();
        finder.changed(50);

        assertThat(round(98, 3)).isEqualTo(Coverage.PARTIAL);
        assertThat(offered).containsExactly(98, 99, 0, 50);

        finder.requestFullRound();
        assertThat(round(0, 3)).isEqualTo(Coverage.COMPLETE);
        assertThat(offered).hasSize(PARTITIONS);
    }

    @Test
    void emptyPartitionIsPassedOverUntilItChangesOrARoundIsFull() {
        assertThat(round(0, 3)).isEqualTo(Coverage.EMPTY);
        assertThat(finder.sources()).isEmpty();
        fixture.publish("t", 7, "m");
        fixture.publish("t", 8, "m");

        finder.changed(7);
        round(0, 3);
        assertThat(offered).containsExactly(7);

        finder.requestFullRound();
        round(0, 3);
        assertThat(offered).containsExactly(7, 8);
    }

    @Test
    void consumerFindsThePartitionThatItsSelectorOrAPriorityDemands() {
        publishToEachPartition();
        for (int partition : List.of(10, 60)) {
            Record urgent = new Record(
                    Optional.empty(), ByteBuffer.allocate(1), List.of(new Record.Header(Priority.HEADER, "9")));
            Record marked =
                    new Record(Optional.empty(), ByteBuffer.allocate(1), List.of(new Record.Header("kind", "rare")));

            assertThat(publishAndReceive(partition, marked, Selection.parse("kind = 'rare'", false, false)))
                    .isEqualTo(partition);
            assertThat(publishAndReceive(partition, urgent, Selection.parse("", true, false)))
                    .isEqualTo(partition);
        }
    }

    /** Returns the partition of the received message. */
    private int publishAndReceive(int partition, Record record, Selection selection) {
        fixture.broker()
                .batchPublisher()
                .publish("t", OptionalInt.of(partition), RecordBatch.of(List.of(record)), Optional.empty())
                .join();
        return fixture.broker()
                .queues()
                .receive(REQUEST.withSelection(selection), 1, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join()
                .get(0)
                .message()
                .partition();
    }

    @Test
    void receiveCallsReachEveryPartition() {
        publishToEachPartition();

        List<LeasedMessage> received = new ArrayList<>();
        for (int call = 0; call < 4; call++) {
            received.addAll(fixture.broker()
                    .queues()
                    .receive(REQUEST, 25, Duration.ZERO)
                    .thenCompose(LeasedBatch::open)
                    .join());
        }

        assertThat(received)
                .extracting(each -> each.message().partition())
                .doesNotHaveDuplicates()
                .hasSize(PARTITIONS);
    }
}
