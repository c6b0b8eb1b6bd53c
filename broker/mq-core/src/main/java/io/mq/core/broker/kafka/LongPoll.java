package io.mq.core.broker.kafka;

import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Serves one fetch from several partitions. It waits, without a thread or memory, until enough bytes are available or
 * the wait time has passed. It then reads each partition once, which is a <em>round</em>. A round that finds only
 * expired records, or only segments that must be downloaded, is followed by another round or another wait.
 *
 * <p>As in Kafka, a partition's first batch counts against the partition's limit with its stored size, and not at all if
 * it is the response's first. Only a single record may exceed the request's limit.
 *
 * <p>The steps run one after another: on the caller's thread until one has to wait or use the disk, and then on the
 * delivery threads. Any thread may call {@link #end}.
 */
final class LongPoll {

    /** A longer wait would keep a client on a deposed leader or a deleted topic, because neither wakes the poll. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /**
     * How long after its wait time a fetch goes on skipping a gap. Some clients ignore a response that only reports a
     * gap, and would skip its beginning for ever. The limit is well below the clients' request timeouts.
     */
    private static final Duration SKIP_MAX = Duration.ofSeconds(10);

    /** The size at which a response is full. Clients ask for 50 MiB by default, which one slow client could hold. */
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    /** The most bytes for a response's first batch. The largest batch that a node accepts by default has 8 MiB. */
    private static final int BATCH_BYTES_MAX = 10 << 20;

    /** The largest share of a partition, which is also the clients' default limit. */
    private static final int PARTITION_BYTES_MAX = 1 << 20;

    /** Partitions share the response equally, but a smaller part would cost more to read than it returns. */
    private static final int PARTITION_SHARE_MIN = 128 << 10;

    private final DeliveryContext context;
    private final FetchRequest request;
    private final List<PartitionFetch> partitions;
    private final FetchOutput output;
    private final long deadlineNanos;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** The partitions that the current round has yet to read. */
    private final Queue<PartitionFetch> unread = new ArrayDeque<>();

    private boolean isOnDeliveryThread;
    private int usedBytes;
    private long usedRecords;

    /** The room below which another partition is not worth reading. */
    private int expectedBytes;

    /** The memory that is reserved beyond {@link #usedBytes}. */
    private long spareBytes;

    /** The memory that the response's first record needs, if it was not available. Otherwise 0. */
    private int lackingBytes;

    private volatile boolean isEnding;

    /** Completing this future ends the current wait for records. */
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();

    LongPoll(DeliveryContext context, FetchRequest request, FetchOutput output) {
        this.context = context;
        this.request = request;
        this.partitions = request.partitions();
        this.output = output;
        this.deadlineNanos =
                context.nanoClock().getAsLong() + Math.min(request.waitMax().toNanos(), WAIT_MAX.toNanos());
    }

    CompletableFuture<Void> start() {
        Stream<CompletableFuture<Void>> barriers =
                partitions.stream().filter(PartitionFetch::isBeyondEnd).map(PartitionFetch::catchUp);
        CompletableFuture<Void> ready = CompletableFuture.allOf(
                Stream.concat(barriers, request.prepared().map(prepared -> prepared.ready).stream())
                        .toArray(CompletableFuture[]::new));
        // A larger minimum may have to be counted on the disk.
        if (ready.isDone() && request.bytesMin() <= PartitionFetch.RECORD_BYTES_MIN) {
            failWith(ready.thenRun(this::poll));
        } else {
            after(ready, this::poll);
        }
        return done.whenComplete((none, failure) -> discardPrepared());
    }

    /** Completes the fetch soon, with the records that it has. */
    void end() {
        isEnding = true;
        wake.complete(null);
    }

    private void after(CompletableFuture<Void> event, Runnable step) {
        long backlog =
                partitions.stream().mapToLong(PartitionFetch::backlog).max().orElse(0);
        isOnDeliveryThread = true;
        failWith(event.thenRunAsync(step, task -> context.execute(backlog, task)));
    }

    private void failWith(CompletableFuture<Void> step) {
        var _ = step.exceptionally(failure -> {
            done.completeExceptionally(failure);
            return null;
        });
    }

    private void poll() {
        partitions.forEach(PartitionFetch::refresh);
        long remainingNanos = deadlineNanos - context.nanoClock().getAsLong();
        boolean isDue = remainingNanos <= 0 || request.bytesMin() <= 0 || hasUrgentFailure();
        partitions.stream().filter(PartitionFetch::isReadable).forEach(unread::add);
        if (isEnding || remainingNanos < -SKIP_MAX.toNanos() || (isDue && unread.isEmpty())) {
            done.complete(null);
        } else if (isDue || hasEnoughBytes()) {
            read();
        } else {
            unread.clear();
            await(remainingNanos);
        }
    }

    private boolean hasUrgentFailure() {
        return partitions.stream().anyMatch(PartitionFetch::hasUrgentFailure);
    }

    private boolean hasEnoughBytes() {
        long missing = Math.min(request.bytesMin(), RESPONSE_BYTES_MAX);
        for (PartitionFetch partition : unread) {
            try {
                missing -= partition.availableBytes(missing, output);
            } catch (BrokerException e) {
                // The round meets the same failure, and reports it.
                return true;
            }
            if (missing <= 0) {
                return true;
            }
        }
        return false;
    }

    private void await(long nanos) {
        discardPrepared();
        CompletableFuture<Void> woken = new CompletableFuture<>();
        Runnable waiter = () -> woken.complete(null);
        wake = woken;
        partitions.forEach(partition -> partition.watch(waiter));
        if (isEnding) {
            waiter.run();
        }
        after(woken.completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS), () -> {
            partitions.forEach(partition -> partition.unwatch(waiter));
            poll();
        });
    }

    private void read() {
        long examinedBytes = 0;
        while (!unread.isEmpty() && !isEnding && hasRoom()) {
            PartitionFetch partition = unread.element();
            if (tryAdopt(partition)) {
                count(unread.remove());
                continue;
            }
            if (!isOnDeliveryThread || examinedBytes >= RecordScan.TASK_BYTES) {
                after(CompletableFuture.completedFuture(null), this::read);
                return;
            }
            int limit = limitOf(partition);
            int needed = Math.max(limit, lackingBytes);
            lackingBytes = 0;
            if (!trySpare(needed)) {
                if (usedBytes == 0) {
                    awaitMemory(needed);
                    return;
                }
                break;
            }
            if (!partition.read(limit, request.recordsMax() - usedRecords, new PartitionRoom(partition), output)) {
                // Looking for a smaller batch could read one of every partition in vain.
                break;
            }
            examinedBytes += partition.examinedBytes();
            count(partition);
            if (lackingBytes == 0) {
                unread.remove();
            }
        }
        endRound();
    }

    private void count(PartitionFetch partition) {
        usedBytes += partition.sizeInBytes();
        spareBytes -= Math.min(spareBytes, partition.sizeInBytes());
        usedRecords += partition.count();
        expectedBytes = Math.max(PARTITION_SHARE_MIN, partition.largeBatchBytes());
    }

    private boolean tryAdopt(PartitionFetch partition) {
        PartitionFetch part = request.prepared()
                .flatMap(prepared ->
                        prepared.take(partition.id(), found -> partition.matches(found, usedBytes == 0) && fits(found)))
                .orElse(null);
        if (part == null) {
            return false;
        }
        if (!trySpare(part.sizeInBytes())) {
            part.recycle();
            return false;
        }
        partition.adopt(part);
        return true;
    }

    private boolean fits(PartitionFetch part) {
        return part.sizeInBytes() <= (usedBytes == 0 ? request.bytesMax() : remainingBytes())
                && part.count() <= request.recordsMax() - usedRecords;
    }

    private void discardPrepared() {
        request.prepared().ifPresent(PreparedFetch::discard);
    }

    private boolean hasRoom() {
        return usedBytes == 0
                || (remainingBytes() > 0
                        && usedBytes + expectedBytes <= RESPONSE_BYTES_MAX
                        && usedRecords < request.recordsMax());
    }

    private int remainingBytes() {
        return Math.min(request.bytesMax(), RESPONSE_BYTES_MAX) - usedBytes;
    }

    private int limitOf(PartitionFetch partition) {
        int remaining = remainingBytes();
        int share = Math.min(remaining, Math.max(PARTITION_SHARE_MIN, remaining / unread.size()));
        return Math.max(1, Math.min(share, Math.min(partition.bytesMax, PARTITION_BYTES_MAX)));
    }

    private final class PartitionRoom implements RecordCollector.Room {

        private final PartitionFetch partition;

        PartitionRoom(PartitionFetch partition) {
            this.partition = partition;
        }

        @Override
        public boolean isEmpty() {
            return usedBytes == 0;
        }

        @Override
        public boolean allowsRecord(int bytes) {
            if (!isEmpty()) {
                return allowsBatch(bytes, bytes);
            }
            lackingBytes = trySpare(bytes) ? 0 : bytes;
            return lackingBytes == 0;
        }

        @Override
        public boolean allowsBatch(int storedBytes, long bytes) {
            boolean fits = isEmpty()
                    ? bytes <= Math.min(request.bytesMax(), BATCH_BYTES_MAX)
                    : storedBytes <= partition.bytesMax && bytes <= remainingBytes();
            return fits && trySpare((int) bytes);
        }
    }

    /** Reserves memory so that at least this many bytes are spare. */
    private boolean trySpare(int bytes) {
        if (bytes > spareBytes && !output.tryReserve(bytes - spareBytes)) {
            return false;
        }
        spareBytes = Math.max(spareBytes, bytes);
        return true;
    }

    /** Waits while holding no memory, so that fetches cannot wait for each other. */
    private void awaitMemory(int bytes) {
        releaseSpare();
        after(output.reserve(bytes), () -> {
            spareBytes = bytes;
            read();
        });
    }

    private void releaseSpare() {
        output.release(spareBytes);
        spareBytes = 0;
    }

    private void endRound() {
        unread.clear();
        releaseSpare();
        if (usedBytes > 0 || hasUrgentFailure()) {
            done.complete(null);
        } else {
            after(CompletableFuture.completedFuture(null), this::poll);
        }
    }
}
