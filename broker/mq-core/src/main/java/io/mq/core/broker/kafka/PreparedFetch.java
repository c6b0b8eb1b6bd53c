package io.mq.core.broker.kafka;

import io.mq.batch.RecordBatch;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The records that a client will probably fetch next, read and encoded while it parses the last response. They only
 * replace reads: the real fetch makes all its usual checks, takes the parts that still match, and discards the rest.
 *
 * <p>Thread-safe.
 */
public final class PreparedFetch {

    public record Outcome(long usedBytes, long discardedBytes) {}

    private final MemoryAccount memory;

    /** Completes when the reads have ended. Never fails. */
    final CompletableFuture<Void> ready = new CompletableFuture<>();

    private final CompletableFuture<Void> discarded = new CompletableFuture<>();
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    /** This field and the next two are guarded by {@code this}. */
    private final Map<PartitionId, PartitionFetch> parts = new HashMap<>();

    private long heldBytes;
    private long usedBytes;

    /** @param memory the share for responses, of which the second half is left to real fetches */
    public PreparedFetch(MemoryAccount memory, Duration lifetime) {
        this.memory = memory;
        var _ = discarded
                .completeOnTimeout(null, lifetime.toNanos(), TimeUnit.NANOSECONDS)
                .runAfterBoth(ready, () -> outcome.complete(free()));
    }

    /** Returns a future that completes when this object holds no more memory. */
    public CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    /** Frees the remaining parts at once, or as soon as the read in progress has ended. Idempotent. */
    public void discard() {
        discarded.complete(null);
    }

    void fill(List<PartitionFetch> results) {
        synchronized (this) {
            results.stream().filter(part -> part.count() > 0).forEach(part -> parts.put(part.id(), part));
        }
        ready.complete(null);
    }

    /** Hands over a partition's part if it passes a test. The caller must then charge and recycle it. */
    synchronized Optional<PartitionFetch> take(PartitionId id, Predicate<PartitionFetch> test) {
        Optional<PartitionFetch> found = Optional.ofNullable(parts.get(id)).filter(test);
        found.ifPresent(part -> {
            parts.remove(id);
            usedBytes += part.sizeInBytes();
            giveBack(part.sizeInBytes());
        });
        return found;
    }

    private synchronized Outcome free() {
        long discardedBytes =
                parts.values().stream().mapToLong(PartitionFetch::sizeInBytes).sum();
        parts.values().forEach(PartitionFetch::recycle);
        parts.clear();
        giveBack(heldBytes);
        return new Outcome(usedBytes, discardedBytes);
    }

    private synchronized boolean tryHold(long bytes) {
        long half = memory.limit() / 2;
        boolean fits = bytes <= half && memory.tryAcquire(bytes, half);
        heldBytes += fits ? bytes : 0;
        return fits;
    }

    private synchronized void giveBack(long bytes) {
        long freed = Math.min(bytes, heldBytes);
        heldBytes -= freed;
        memory.release(freed);
    }

    /** Returns an output that encodes like another, but uses this object's memory and never waits for it. */
    FetchOutput outputLike(FetchOutput format) {
        return new FetchOutput() {
            @Override
            public Encoder encoder(Topic topic, int bytesMax) {
                return format.encoder(topic, bytesMax);
            }

            @Override
            public RecordBuffer keep(ByteBuffer records) {
                return format.keep(records);
            }

            @Override
            public boolean forwards(Topic topic, RecordBatch stored) {
                return format.forwards(topic, stored);
            }

            @Override
            public boolean tryReserve(long bytes) {
                return tryHold(bytes);
            }

            @Override
            public CompletableFuture<Void> reserve(long bytes) {
                return CompletableFuture.failedFuture(new CancellationException("no memory is spare"));
            }

            @Override
            public void release(long bytes) {
                giveBack(bytes);
            }

            @Override
            public void onCancel(Runnable action) {
                var _ = discarded.thenRun(action);
            }
        };
    }
}
