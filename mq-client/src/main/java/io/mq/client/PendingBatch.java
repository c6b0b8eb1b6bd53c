package io.mq.client;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Messages of one partition from the send of the first until all are stored or given up.
 *
 * <p>It is filled under the lock of its {@link PartitionQueue} and sealed by the thread that took it out. From then on
 * it belongs to the loop.
 */
final class PendingBatch {

    private static final int CALLBACKS_FIRST = 8;

    /** What became of a batch. */
    @FunctionalInterface
    interface Outcome {

        /** Reports nothing: the batch is unresolved, or was replaced by its halves. */
        Outcome NONE = (index, callback) -> {};

        /** Calls the callback of the message at this index. */
        void report(int index, SendCallback callback);
    }

    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final long sinceNanos;
    private BatchBuilder builder;
    private SendCallback[] callbacks = new SendCallback[CALLBACKS_FIRST];
    private int count;
    private long budgetBytes;

    private volatile RecordBatch sealed;

    /**
     * The first record's number among all that this producer has sent to the partition. Valid only if {@code numbered}.
     */
    int baseSequence;

    /** Whether {@code baseSequence} may not change any more, since the batch was sent with it and may be stored. */
    boolean numbered;

    /** Whether it may be stored: it was sent, and the server has not said that it was not stored. */
    boolean uncertain;

    /** Whether the server has stored it, though its answer was lost; it is sent again to learn where. */
    boolean knownStored;

    /** Whether the server has answered the latest attempt, which then failed and is repeated. */
    boolean answered;

    private List<Runnable> endings;

    PendingBatch(BatchBuilder builder, long nowNanos) {
        this.builder = builder;
        this.sinceNanos = nowNanos;
    }

    void add(Record record, SendCallback callback, long budget) {
        builder.add(record);
        if (count == callbacks.length) {
            callbacks = Arrays.copyOf(callbacks, 2 * count);
        }
        if (callback instanceof PublishFuture future) {
            future.placeIn(outcome, count);
        }
        callbacks[count++] = callback;
        budgetBytes += budget;
    }

    int uncompressedBytes() {
        return builder.sizeInBytes();
    }

    void seal(BuilderPool pool) {
        RecordBatch batch = builder.build();
        pool.giveBack(builder);
        builder = null;
        sealed = batch;
    }

    boolean isSealed() {
        return sealed != null;
    }

    RecordBatch records() {
        return sealed;
    }

    int count() {
        return count;
    }

    long budgetBytes() {
        return budgetBytes;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    /**
     * Splits a sealed batch of two or more messages into two halves, in order, which replace it. Whoever waits for its
     * end waits for that of both.
     */
    List<PendingBatch> split(BuilderPool pool) {
        List<ByteBuffer> records = sealed.records();
        int middle = count / 2;
        long budgetOfFirst = budgetBytes * middle / count;
        PendingBatch first = part(records, 0, middle, budgetOfFirst, pool);
        PendingBatch second = part(records, middle, count, budgetBytes - budgetOfFirst, pool);
        if (endings != null) {
            List<Runnable> waiting = endings;
            AtomicInteger left = new AtomicInteger(2);
            Runnable one = () -> {
                if (left.decrementAndGet() == 0) {
                    waiting.forEach(Runnable::run);
                }
            };
            first.onEnd(one);
            second.onEnd(one);
        }
        resolve(Outcome.NONE);
        return List.of(first, second);
    }

    private PendingBatch part(List<ByteBuffer> records, int from, int to, long budget, BuilderPool pool) {
        PendingBatch part = new PendingBatch(pool.take(), sinceNanos);
        for (int i = from; i < to; i++) {
            part.add(RecordCodec.decode(records.get(i)), callbacks[i], 0);
        }
        part.budgetBytes = budget;
        part.seal(pool);
        return part;
    }

    /** Sets what runs when the batch is stored or given up, after its messages' callbacks. */
    void onEnd(Runnable ending) {
        if (endings == null) {
            endings = new ArrayList<>(1);
        }
        endings.add(ending);
    }

    void resolve(Outcome known) {
        outcome.complete(known);
    }

    /** Runs the messages' callbacks after {@link #resolve}; to be called on the application's executor. */
    void runCallbacks() {
        Outcome known = outcome.join();
        for (int i = 0; i < count; i++) {
            try {
                known.report(i, callbacks[i]);
            } catch (RuntimeException | Error e) {
                // The callbacks behind it must still run.
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
        if (endings != null) {
            endings.forEach(Runnable::run);
        }
    }
}
