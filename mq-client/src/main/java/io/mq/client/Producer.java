package io.mq.client;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Partitioner;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.proto.PublishRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Publishes messages to one topic. A topic has its own stream to the server, so it belongs to the producer and not to the
 * message; for several topics, make several producers, of which one costs a stream and no thread.
 *
 * <p><b>Order.</b> Messages of one partition are stored in the order of their sends, lost connections and retries
 * included, and each is stored once, as long as the producer is idempotent, which it is by default. A message that fails
 * leaves the others as they are.
 *
 * <p><b>Batches.</b> A message that finds nothing of its partition on its way goes at once. While something is on its
 * way, messages gather, up to the size of a batch. Messages without a key go to the partitions in turn: one by one while
 * little is unconfirmed, and up to a batch at a time under load.
 *
 * <p><b>Durability.</b> A message that is confirmed is as durable as {@link Published} says.
 *
 * <p><b>Threads.</b> Safe for use by any thread. Futures complete, and callbacks run, on the client's callback executor.
 *
 * <p><b>Failure.</b> A message that cannot be stored fails with an {@link MqException}, and no other because of it: a batch
 * that the server refuses is sent again in halves until what it refuses is alone. {@link MqException#isOutcomeUnknown}
 * says when a message may be stored all the same.
 */
public final class Producer implements AutoCloseable {

    /** What a message takes beside its bytes: its future, and its place in the batch. */
    private static final int MESSAGE_OVERHEAD_BYTES = 64;

    /** Charged for a call of its own, so that the buffer holds no more calls than are answered within their deadline. */
    private static final int CALL_OVERHEAD_BYTES = 32 << 10;

    private final ProducerConfig config;
    private final BufferBudget budget;
    private final PublishLanes lanes;
    private final Partitioner partitioner = new Partitioner();
    private final KeylessTurns keyless;
    private final ScheduledSends scheduled;
    private final Runnable onClose;
    private volatile boolean isClosed;

    private Producer(
            ProducerConfig config,
            BufferBudget budget,
            PublishLanes lanes,
            ScheduledSends scheduled,
            Runnable onClose) {
        this.config = config;
        this.budget = budget;
        this.lanes = lanes;
        this.keyless = new KeylessTurns(budget::taken, () -> lanes.batchBytesMax() - RecordBatch.HEADER_BYTES);
        this.scheduled = scheduled;
        this.onClose = onClose;
    }

    /** Waits for the first stream, which tells how many partitions there are. */
    static Producer open(ProducerConfig config, Connection connection, Runnable onClose) {
        long id = config.idempotent() ? config.producerId().orElseGet(() -> randomId(connection)) : 0;
        BufferBudget budget = new BufferBudget(config.bufferBytesMax());
        PublishLanes lanes = new PublishLanes(config, id, connection, budget, new BuilderPool(config.compression()));
        Producer producer = new Producer(config, budget, lanes, new ScheduledSends(config, connection), onClose);
        try {
            Waiting.on(lanes.start(), connection.deadline().multipliedBy(2), "open the first stream");
        } catch (MqException e) {
            lanes.shutDownSoon(e);
            throw e;
        }
        return producer;
    }

    private static long randomId(Connection connection) {
        long id = connection.random().nextLong();
        return id == 0 ? 1 : id;
    }

    /**
     * Sends a message. Waits while the buffer is full, at the most as long as configured; on a thread of the client's own
     * loop it fails instead of waiting.
     *
     * @return what completes when the message is stored, or fails with an {@link MqException}. To cancel it does not take
     *     the message back.
     * @throws MqException where the message is not even taken: {@code BUFFER_FULL}, {@code MESSAGE_TOO_LARGE}, {@code
     *     PARTITION_NOT_FOUND}, or why the producer is closed
     */
    public CompletableFuture<Published> send(Message message) {
        PublishFuture future = new PublishFuture();
        send(message, future);
        return future;
    }

    /**
     * Sends a message as {@link #send(Message)} does, and tells a callback of what became of it.
     *
     * @throws MqException where the message is not even taken; the callback is then not run
     */
    public void send(Message message, SendCallback callback) {
        Record record = message.record();
        int size = BatchBuilder.sizeOf(record);
        PartitionSender sender = senderFor(message, size);
        int sizeMax = lanes.serverBatchBytesMax() - RecordBatch.HEADER_BYTES;
        if (size > sizeMax) {
            throw Errors.tooLarge(size, sizeMax);
        }
        int cost = size + MESSAGE_OVERHEAD_BYTES;
        takeRoom(cost);
        boolean wake;
        try {
            wake = sender.queue().append(record, size, lanes.batchBytesMax(), cost, callback);
        } catch (RuntimeException | Error e) {
            budget.giveBack(cost);
            throw e;
        }
        if (wake) {
            lanes.wake(sender);
        }
    }

    /**
     * Stores a message that joins the topic at a time up to 366 days ahead; at once where that has passed. It is sent once,
     * within the client's deadline, and in no order with other sends.
     *
     * @throws MqException where the message is not even taken: {@code BUFFER_FULL} or {@code CLIENT_CLOSED}
     */
    public CompletableFuture<Scheduled> schedule(Message message, Instant at) {
        return schedule(message, PublishRequest.newBuilder().setDeliverAt(Times.toProto(at)));
    }

    /** As {@link #schedule(Message, Instant)}, after a delay by the server's clock. */
    public CompletableFuture<Scheduled> schedule(Message message, Duration delay) {
        return schedule(message, PublishRequest.newBuilder().setDelay(Times.toProto(delay)));
    }

    private CompletableFuture<Scheduled> schedule(Message message, PublishRequest.Builder due) {
        if (isClosed) {
            throw Errors.closed("the producer");
        }
        PublishRequest request = scheduled.request(message, due);
        int cost = request.getSerializedSize() + CALL_OVERHEAD_BYTES;
        takeRoom(cost);
        return scheduled.send(request, () -> budget.giveBack(cost));
    }

    /** Takes back a scheduled message of any producer. {@code NOT_FOUND} where it has joined the topic, or was cancelled. */
    public CompletableFuture<Void> cancel(String scheduleId) {
        return scheduled.cancel(scheduleId);
    }

    private PartitionSender senderFor(Message message, int size) {
        PartitionSender[] senders = lanes.senders();
        int partition = message.partition().orElseGet(() -> choose(message.record(), size, senders.length));
        if (partition >= senders.length) {
            throw Errors.noPartition(config.topic(), partition, senders.length);
        }
        return senders[partition];
    }

    private int choose(Record record, int size, int partitions) {
        return record.key().isPresent()
                ? partitioner.choose(record.key(), partitions)
                : keyless.choose(size, partitions);
    }

    private void takeRoom(int bytes) {
        if (budget.tryTake(bytes)) {
            return;
        }
        try {
            boolean mayWait = !lanes.isOnLoop();
            if (!budget.take(bytes, mayWait ? config.blockMax() : Duration.ZERO)) {
                throw Errors.bufferFull(config.bufferBytesMax());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Errors.bufferFull(config.bufferBytesMax());
        }
    }

    /** How many partitions the topic had when the present stream was opened. */
    public int partitions() {
        return lanes.senders().length;
    }

    /** Bytes of messages that are not confirmed, with what each takes beside its bytes. */
    public long bufferedBytes() {
        return budget.taken();
    }

    /**
     * Waits until all that was sent before has completed, one way or another, and its callbacks have run. That takes no
     * longer than the delivery timeout.
     *
     * @throws MqException where the thread is interrupted
     * @throws IllegalStateException in one of this producer's callbacks, which would wait for itself
     */
    public void flush() {
        if (lanes.isInCallback()) {
            throw new IllegalStateException(
                    "flush() in a send callback would wait for that callback; join the futures of the messages instead");
        }
        Waiting.on(allCompleted(), Duration.ofDays(1), "flush");
    }

    private CompletableFuture<Void> allCompleted() {
        return CompletableFuture.allOf(lanes.flush(), scheduled.flush());
    }

    /** {@link #close(Duration)} with the delivery timeout. */
    @Override
    public void close() {
        close(config.deliveryTimeout());
    }

    /**
     * Takes no more messages, waits for those that were sent, and gives up what is not confirmed in time. May be called
     * twice. In one of this producer's callbacks it returns at once, and the messages still get this time.
     */
    public void close(Duration atMost) {
        isClosed = true;
        MqException closed = Errors.closed("the producer");
        for (PartitionSender sender : lanes.senders()) {
            sender.queue().close(closed);
        }
        budget.close();
        if (lanes.isInCallback()) {
            // Waiting here would wait for this very callback.
            var unused = allCompleted()
                    .orTimeout(atMost.toNanos(), TimeUnit.NANOSECONDS)
                    .whenComplete((done, timeout) -> shutDown(closed));
            return;
        }
        try {
            allCompleted().get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // What is left fails now, with this as its reason.
            closed.addSuppressed(e);
        }
        shutDown(closed);
    }

    private void shutDown(MqException reason) {
        lanes.shutDownSoon(reason);
        onClose.run();
    }
}
