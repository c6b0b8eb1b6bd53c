package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.BrokerException;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement.Action;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how a partition's messages are split among streams that all have credit. */
class SharingTest extends QueueFixture {
    private static final int WORKERS = 20;
    private static final int PREFETCH = 500;

    private volatile int credit = PREFETCH;

    /** A worker that never settles its messages. */
    private final class Holder implements Worker {
        final List<Integer> batchSizes = new CopyOnWriteArrayList<>();

        @Override
        public int availableCredit() {
            return credit;
        }

        @Override
        public void take(LeasedBatch leasedBatch) {
            batchSizes.add(leasedBatch.count());
        }

        @Override
        public void end(BrokerException reason) {}

        int held() {
            return batchSizes.stream().mapToInt(count -> count).sum();
        }
    }

    private List<Holder> join() {
        List<Holder> workers = Stream.generate(Holder::new).limit(WORKERS).toList();
        WorkRequest request = new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty());
        workers.forEach(worker ->
                queues().join(request, OptionalInt.of(PREFETCH), worker).join());
        // Use a receive call as a barrier. The dispatcher adds members asynchronously but in order, so all workers have
        // joined once this call returns.
        assertThat(receive(1)).isEmpty();
        return workers;
    }

    private static void awaitHeld(List<Holder> workers, int count) {
        await().until(() -> workers.stream().mapToInt(Holder::held).sum() == count);
    }

    @Test
    void largeBacklogIsDeliveredInFullBatches() {
        List<Holder> workers = join();

        publish(2 * WORKERS * PREFETCH, i -> record("m"));

        awaitHeld(workers, WORKERS * PREFETCH);
        assertThat(workers).allSatisfy(worker -> assertThat(worker.batchSizes).containsExactly(PREFETCH));
    }

    @Test
    void smallBacklogIsSpreadOverAllWorkers() {
        List<Holder> workers = join();

        publish(WORKERS * 100, i -> record("m"));

        awaitHeld(workers, WORKERS * 100);
        assertThat(workers).allSatisfy(worker -> assertThat(worker.held()).isBetween(25, 175));
    }

    @Test
    void largeMessagesAreSpreadOverAllWorkers() {
        credit = 0;
        List<Holder> workers = join();
        // One lease command reads only five messages of this size, so most of its workers get nothing.
        for (int i = 0; i < 2 * WORKERS; i++) {
            publish(record("m".repeat(250_000)));
        }

        credit = PREFETCH;
        publish(record("wakes the dispatcher"));

        awaitHeld(workers, 2 * WORKERS + 1);
        assertThat(workers).allSatisfy(worker -> assertThat(worker.held()).isBetween(1, 4));
    }

    @Test
    void largeBacklogWithFewKeysIsSpreadOverSeveralWorkers() {
        publish(2 * WORKERS * PREFETCH, i -> record(Integer.toString(i % 200), ""));
        List<LeasedMessage> firstOfEachKey = receive(200);
        List<Holder> workers = join();

        settle(firstOfEachKey, Action.ACK);

        awaitHeld(workers, 200);
        assertThat(workers).allSatisfy(worker -> assertThat(worker.held()).isLessThan(100));
    }
}
