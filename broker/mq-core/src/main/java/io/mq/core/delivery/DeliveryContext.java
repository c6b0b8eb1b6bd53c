package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.CorruptFileException;
import io.mq.core.memory.MemoryAccount;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The services that all subscriptions of a node share.
 *
 * @param executor runs subscriptions; its threads may block on the disk and are never interrupted
 * @param clock the wall clock, used to compute the age of messages
 * @param nanoClock a monotonic clock
 * @param onReadFailed called when stored data cannot be read or fails its checksum
 * @param decryptor decrypts stored batches
 * @param batches the cache for readers that consume a few messages at a time
 * @param readBuffers reusable buffers for data that the subscriber does not retain
 * @param decryptionBuffers reusable output buffers for decryption, which needs a second buffer
 * @param activeSubscriptions the number of subscriptions that are scheduled or running
 */
public record DeliveryContext(
        Executor executor,
        AppendWaiters waiters,
        InstantSource clock,
        LongSupplier nanoClock,
        DeliveryListener listener,
        Consumer<IOException> onReadFailed,
        SliceDecryptor decryptor,
        BatchCache batches,
        ReadBuffers readBuffers,
        ReadBuffers decryptionBuffers,
        AtomicInteger activeSubscriptions,
        DownloadWaits downloads) {

    public DeliveryContext(
            Executor executor,
            AppendWaiters waiters,
            InstantSource clock,
            LongSupplier nanoClock,
            DeliveryListener listener,
            Consumer<IOException> onReadFailed,
            SliceDecryptor decryptor,
            MemoryAccount batchCache) {
        this(
                executor,
                waiters,
                clock,
                nanoClock,
                listener,
                onReadFailed,
                decryptor,
                new BatchCache(decryptor, batchCache),
                new ReadBuffers(),
                new ReadBuffers(),
                new AtomicInteger(),
                new DownloadWaits(nanoClock));
    }

    /**
     * Runs a task that reads the disk.
     *
     * @throws BrokerException {@link Reason#SHUTTING_DOWN} if the executor no longer accepts tasks
     */
    public void execute(Runnable read) {
        try {
            executor.execute(read);
        } catch (RejectedExecutionException e) {
            throw BrokerException.shuttingDown("retry on another node or after the restart");
        }
    }

    /**
     * Runs a read task for a reader that is {@code backlog} messages behind the log end. {@link FairExecutor} uses this
     * number to keep lagging readers from delaying readers that are nearly up to date.
     */
    public void execute(long backlog, Runnable read) {
        execute(new FairExecutor.CatchUp(backlog, read));
    }

    long nanoTime() {
        return nanoClock.getAsLong();
    }

    /** Reports a failed read of stored messages, and returns the exception to send to the client. */
    public BrokerException unreadable(IOException e) {
        onReadFailed.accept(e);
        Reason reason = e instanceof CorruptFileException ? Reason.CORRUPT_DATA : Reason.INTERNAL;
        return BrokerException.caused(reason, "stored messages cannot be read: " + e.getMessage(), e);
    }
}
