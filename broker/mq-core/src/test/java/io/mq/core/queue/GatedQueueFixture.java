package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.error.BrokerException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A queue on the simulated disk, whose journal can be made to stop after each fsync, before it applies the commands. */
abstract class GatedQueueFixture extends QueueFixture {

    final SimulatedDisk disk = new SimulatedDisk();
    final AtomicLong leasedWithAppend = new AtomicLong();
    final AtomicLong releasedUndelivered = new AtomicLong();

    private final Semaphore gate = new Semaphore(0);
    private final AtomicInteger stops = new AtomicInteger();
    private final List<Consumer> consumers = new ArrayList<>();
    private volatile boolean isGated;
    private List<LeasedMessage> acked;

    final class Consumer implements Worker {
        final AtomicInteger credit = new AtomicInteger();
        final List<LeasedBatch> batches = new CopyOnWriteArrayList<>();
        final AtomicLong creditBytes = new AtomicLong(Long.MAX_VALUE);
        volatile int batchBytes;
        volatile boolean isBusy;
        Membership membership;

        @Override
        public int availableCredit() {
            return isBusy || creditBytes.get() <= 0 ? 0 : credit.get();
        }

        @Override
        public long pipelineBytes() {
            return creditBytes.get();
        }

        @Override
        public int availableBytes() {
            return batchBytes;
        }

        @Override
        public boolean isBusy() {
            return isBusy;
        }

        @Override
        public void take(LeasedBatch leasedBatch) {
            credit.addAndGet(-leasedBatch.count());
            creditBytes.addAndGet(-leasedBatch.bytes());
            batches.add(leasedBatch);
        }

        @Override
        public void end(BrokerException reason) {}

        void grant(int messages) {
            credit.addAndGet(messages);
            awaitDispatcher();
        }

        CompletableFuture<Void> drain() {
            CompletableFuture<Void> drained = new CompletableFuture<>();
            membership.drain(() -> drained.complete(null));
            return drained;
        }

        int count() {
            return batches.stream().mapToInt(LeasedBatch::count).sum();
        }

        List<LeasedMessage> awaitMessages(int count) {
            await().until(() -> count() >= count);
            return batches.stream()
                    .flatMap(batch -> batch.open().join().stream())
                    .toList();
        }
    }

    @Override
    @BeforeEach
    void start(@TempDir Path directory) {
        // A checkpoint would split a group commit.
        fixture = new BrokerFixture(directory, disk)
                .set("mq.checkpoint.interval", "1h")
                .withListener(new BrokerListener() {
                    @Override
                    public void leasedWithAppend(long messages) {
                        leasedWithAppend.addAndGet(messages);
                    }

                    @Override
                    public void releasedUndelivered(long messages) {
                        releasedUndelivered.addAndGet(messages);
                    }

                    @Override
                    public void groupCommitSynced(int commands, int bytes, long placedBytes, long forceNanos) {
                        if (isGated) {
                            stops.incrementAndGet();
                            gate.acquireUninterruptibly();
                        }
                    }
                });
        fixture.start();
        fixture.freezeNanoTime();
        fixture.create(TOPIC, 1);
        fixture.create("other", 1);
        publish(record("creates the backlog"));
        acked = receive(1);
        settle(acked, Settlement.Action.ACK);
    }

    @AfterEach
    void openGate() {
        isGated = false;
        gate.release();
    }

    Consumer join(Selection selection, int prefetch, int credit) {
        return join(
                new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty()).withSelection(selection),
                prefetch,
                credit);
    }

    Consumer join(WorkRequest request, int prefetch, int credit) {
        Consumer consumer = new Consumer();
        consumer.membership =
                queues().join(request, OptionalInt.of(prefetch), consumer).join();
        consumers.add(consumer);
        consumer.grant(credit);
        return consumer;
    }

    /** Stops the journal in the fsync of another topic's message. */
    void closeGate() {
        isGated = true;
        var _ = fixture.broker().publisher().publish(BrokerFixture.request("other", record("busy")));
        await().until(() -> stops.get() == 1);
    }

    /** Lets the journal apply its current group commit and fsync the next one. */
    void advance() {
        int before = stops.get();
        awaitDispatcher();
        gate.release();
        await().until(() -> stops.get() > before);
        awaitDispatcher();
    }

    /** Lets the journal apply its current group commit, and no later one. */
    void applyOnly() {
        gate.release();
    }

    void send(RecordBatch batch) {
        var _ = fixture.broker().batchPublisher().publish(TOPIC, OptionalInt.of(0), batch, Optional.empty());
        awaitDispatcher();
    }

    void send(Record record) {
        send(RecordBatch.of(List.of(record)));
    }

    void sendAcks(List<LeasedMessage> messages) {
        var _ = queues().settle(
                        TOPIC,
                        GROUP,
                        messages.stream()
                                .map(message ->
                                        new Settlement(message.token(), Settlement.Action.ACK, Optional.empty(), ""))
                                .toList());
        awaitDispatcher();
    }

    /** Waits until the journal has applied the submitted commands, and the dispatcher has seen their results. */
    void awaitCommands() {
        awaitDispatcher();
        // Unlike a publish, a repeated ack passes through the journal on a full disk too.
        settle(acked, Settlement.Action.ACK);
        awaitDispatcher();
    }

    void awaitDispatcher() {
        consumers.forEach(consumer -> consumer.membership.nextStep().join());
    }
}
