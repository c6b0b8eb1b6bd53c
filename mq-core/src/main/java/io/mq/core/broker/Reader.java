package io.mq.core.broker;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.delivery.BatchCutter;
import io.mq.core.delivery.BatchRecords;
import io.mq.core.delivery.DeliveryAttempts;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.Sieve;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.Catalog;
import io.mq.core.state.StateView;
import io.mq.core.storage.LogCursor;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Reads messages on request, for callers that hold no subscription. The disk is read on the delivery threads, which
 * nobody interrupts; callers wait for a future. Expired messages are left out, and an answer is empty only at the
 * partition's end.
 *
 * <p>Safe for use by any thread.
 */
public final class Reader {

    /** Read at a time from the log; a fetch of many messages takes several. */
    private static final int READ_BYTES = 256 << 10;

    private final Shards shards;
    private final StateView state;
    private final DeliveryContext context;

    /** Callers that wait for a first message. */
    private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();

    private volatile boolean isDraining;

    Reader(Shards shards, DeliveryContext context) {
        this.shards = shards;
        this.state = shards.state();
        this.context = context;
    }

    /**
     * Reads from an offset on.
     *
     * @param messagesMax at least 1
     * @param bytesMax the answer ends when this is exceeded; one message always fits
     * @param wait how long to wait for a first message at the partition's end
     * @throws BrokerException where topic or partition does not exist; {@link Reason#OFFSET_OUT_OF_RANGE},
     *     {@link Reason#CORRUPT_DATA} and {@link Reason#SHUTTING_DOWN} fail the future
     */
    public CompletableFuture<Fetched> fetch(
            String topicName, int partition, long offset, int messagesMax, int bytesMax, Duration wait) {
        return fetch(topicName, partition, offset, messagesMax, bytesMax, wait, bytes -> true);
    }

    /**
     * Reads within the caller's memory budget.
     *
     * @param memory is asked, before more is loaded, whether the call may hold so many bytes in total. If not, the
     *     answer ends early, or fails with {@link Reason#BROKER_BUSY} if it has no message yet. It is told 0 when a step keeps nothing
     */
    public CompletableFuture<Fetched> fetch(
            String topicName,
            int partition,
            long offset,
            int messagesMax,
            int bytesMax,
            Duration wait,
            LongPredicate memory) {
        return read(
                topicName,
                partition,
                offset,
                wait,
                (topic, id, log, from) -> messages(topic, id, log, from.orElse(offset), messagesMax, bytesMax, memory));
    }

    /** Like {@link #fetch}, from the oldest message that is kept. */
    public CompletableFuture<Fetched> fetchOldest(
            String topicName, int partition, int messagesMax, int bytesMax, Duration wait, LongPredicate memory) {
        // A first step finds the start, at which the next one may wait.
        return read(
                topicName,
                partition,
                -1,
                wait,
                (topic, id, log, from) -> from.isEmpty()
                        ? new Step<Fetched>(null, log.start())
                        : messages(topic, id, log, from.get(), messagesMax, bytesMax, memory));
    }

    /**
     * Reads stored batches from an offset on, which the first one may have in its middle.
     *
     * @param bytesMax the answer ends before this is exceeded; one batch always fits
     * @param wait how long to wait for a first batch at the partition's end
     * @throws BrokerException as {@link #fetch} does
     */
    public CompletableFuture<FetchedBatches> fetchBatches(
            String topicName, int partition, long offset, int bytesMax, Duration wait) {
        return read(
                topicName,
                partition,
                offset,
                wait,
                (topic, id, log, from) -> batches(topic, id, log, from.orElse(offset), bytesMax));
    }

    /**
     * Shows messages from a place on.
     *
     * @param messagesMax at least 1
     * @throws BrokerException as {@link #fetch} does
     */
    public CompletableFuture<Fetched> peek(
            String topicName, int partition, StartPosition from, int messagesMax, int bytesMax) {
        return read(
                topicName,
                partition,
                0,
                Duration.ZERO,
                (topic, id, log, resumed) -> messages(
                        topic,
                        id,
                        log,
                        resumed.isPresent() ? resumed.get() : Math.max(log.start(), from.resolve(log)),
                        messagesMax,
                        bytesMax,
                        bytes -> true));
    }

    /** Lets nobody wait for a first message any more: who does is answered with what there is. */
    void drain() {
        isDraining = true;
        waiting.forEach(growth -> growth.complete(null));
    }

    private interface LogRead<T> {

        /** @param resumed where the step before has got to; empty for the first */
        Step<T> from(Topic topic, PartitionId partition, SegmentLog log, Optional<Long> resumed)
                throws IOException, OffsetOutOfRangeException;
    }

    /**
     * What one turn on a delivery thread has found.
     *
     * @param answer null where all that it has read was left out
     * @param nextOffset where to go on then
     */
    private record Step<T>(T answer, long nextOffset) {}

    /** A call, which takes as many steps as it needs to get past what has expired. */
    private record Call<T>(
            Topic topic, PartitionId partition, long deadlineNanos, LogRead<T> logRead, CompletableFuture<T> answer) {}

    private <T> CompletableFuture<T> read(
            String topicName, int partition, long offset, Duration wait, LogRead<T> logRead) {
        return shards.withPartition(topicName, partition, topic -> begin(topic, partition, offset, wait, logRead));
    }

    private <T> CompletableFuture<T> begin(Topic topic, int partition, long offset, Duration wait, LogRead<T> logRead) {
        PartitionId id = Catalog.require(topic, partition);
        Call<T> call = new Call<>(
                topic, id, context.nanoClock().getAsLong() + wait.toNanos(), logRead, new CompletableFuture<>());
        step(call, shards.caughtUp(topic, partition), offset, Optional.empty());
        return call.answer();
    }

    private <T> void step(Call<T> call, CompletableFuture<Void> after, long offset, Optional<Long> resumed) {
        long waitNanos = call.deadlineNanos() - context.nanoClock().getAsLong();
        // Timers count whole milliseconds, and nobody is to be answered early.
        CompletableFuture<Void> ready = waitNanos <= 0
                ? after
                : after.thenCompose(done -> awaitGrowth(
                        call.partition(), offset, Duration.ofNanos(waitNanos).plusMillis(1)));
        var unused = ready.thenRunAsync(() -> answerOrGoOn(call, read(call, resumed)), context::execute)
                .exceptionally(failure -> {
                    call.answer().completeExceptionally(failure);
                    return null;
                });
    }

    private <T> void answerOrGoOn(Call<T> call, Step<T> step) {
        if (step.answer() != null) {
            call.answer().complete(step.answer());
        } else {
            step(call, CompletableFuture.completedFuture(null), step.nextOffset(), Optional.of(step.nextOffset()));
        }
    }

    private CompletableFuture<Void> awaitGrowth(PartitionId partition, long offset, Duration wait) {
        CompletableFuture<Void> growth = new CompletableFuture<>();
        Runnable waiter = () -> growth.complete(null);
        context.waiters().add(partition, waiter);
        waiting.add(growth);
        if (isDraining || state.log(partition).map(SegmentLog::end).orElse(Long.MAX_VALUE) != offset) {
            growth.complete(null);
        }
        return growth.completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) -> {
                    waiting.remove(growth);
                    context.waiters().remove(partition, waiter);
                });
    }

    private <T> Step<T> read(Call<T> call, Optional<Long> resumed) {
        SegmentLog log = state.requireLog(call.topic(), call.partition());
        try {
            return call.logRead()
                    .from(call.topic(), call.partition(), log, resumed.map(at -> Math.max(at, log.start())));
        } catch (OffsetOutOfRangeException e) {
            throw BrokerException.of(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "%s; ask for one of these".formatted(e.getMessage()),
                    Map.of("start", Long.toString(e.start()), "end", Long.toString(e.end())));
        } catch (IOException e) {
            throw context.unreadable(e);
        }
    }

    private Step<FetchedBatches> batches(Topic topic, PartitionId id, SegmentLog log, long offset, int bytesMax)
            throws IOException, OffsetOutOfRangeException {
        LogSlice slice = opened(id, log, log.read(new LogCursor(offset), bytesMax));
        if (slice.isEmpty()) {
            return new Step<>(new FetchedBatches(slice.bytes(), log.start(), offset), offset);
        }
        Sieve sieve = sieve(topic);
        BatchCutter.Cut cut =
                new BatchCutter(sieve, id, log, new DeliveryAttempts(), bytesMax, Integer.MAX_VALUE).cut(slice, offset);
        return cut.slice().isEmpty()
                ? new Step<>(null, sieve.resumeAt(log, slice, cut.nextOffset()))
                : new Step<>(new FetchedBatches(cut.slice().bytes(), log.start(), log.end()), cut.nextOffset());
    }

    private Sieve sieve(Topic topic) {
        return Sieve.of(state, topic, "", context.clock().millis());
    }

    private Step<Fetched> messages(
            Topic topic,
            PartitionId id,
            SegmentLog log,
            long offset,
            int messagesMax,
            int bytesMax,
            LongPredicate memory)
            throws IOException, OffsetOutOfRangeException {
        List<Fetched.Message> messages = new ArrayList<>();
        try {
            return gather(topic, id, log, offset, messagesMax, bytesMax, new FetchMemory(memory), messages);
        } catch (BrokerException e) {
            if (e.reason() != Reason.BROKER_BUSY || messages.isEmpty()) {
                throw e;
            }
        } catch (CorruptFileException e) {
            if (messages.isEmpty()) {
                throw context.unreadable(e).atOffsets(offset, log.endOfDamage(offset));
            }
        } finally {
            if (messages.isEmpty()) {
                var unused = memory.test(0);
            }
        }
        // The answer ends early; the next read meets the obstacle.
        return new Step<>(
                new Fetched(topic, id, log.start(), log.end(), messages),
                messages.get(messages.size() - 1).offset() + 1);
    }

    private Step<Fetched> gather(
            Topic topic,
            PartitionId id,
            SegmentLog log,
            long offset,
            int messagesMax,
            int bytesMax,
            FetchMemory memory,
            List<Fetched.Message> messages)
            throws IOException, OffsetOutOfRangeException {
        LogCursor cursor = new LogCursor(offset);
        Sieve sieve = sieve(topic);
        long bytes = 0;
        long leftOutBytes = 0;
        LogSlice slice =
                context.batches().read(id, log, cursor, Math.min(READ_BYTES, bytesMax), memory::allocate, false);
        while (!slice.isEmpty() && leftOutBytes < READ_BYTES) {
            for (RecordBatch batch :
                    context.opener().open(id, log, slice, memory::allocate).batches()) {
                memory.decompress(batch);
                int first = (int) (cursor.nextOffset() - batch.baseOffset());
                List<ByteBuffer> records = BatchRecords.of(topic, id, batch);
                if (records.isEmpty()) {
                    context.listener().passedOver(topic, batch.count() - first);
                }
                for (int i = first; i < records.size(); i++) {
                    Optional<Fetched.Message> message = messages.size() == messagesMax
                            ? Optional.empty()
                            : message(topic, id, sieve, batch, i, records.get(i));
                    int size = records.get(i).remaining();
                    bytes += message.isPresent() ? size + message.get().record().headerOverheadBytes() : 0;
                    leftOutBytes += message.isPresent() ? 0 : size;
                    if (messages.size() == messagesMax || (bytes > bytesMax && !messages.isEmpty())) {
                        return new Step<>(
                                new Fetched(topic, id, log.start(), log.end(), messages), batch.baseOffset() + i);
                    }
                    message.map(memory::keep).ifPresent(messages::add);
                }
                cursor.moveTo(batch.nextOffset());
            }
            if (messages.isEmpty()) {
                return new Step<>(null, sieve.resumeAt(log, slice, cursor.nextOffset()));
            }
            if (messages.size() == messagesMax) {
                break;
            }
            slice = context.batches().read(id, log, cursor, READ_BYTES, memory::allocate, false);
        }
        // Whoever is given nothing goes on at this end, so it must not count what has come since the read.
        long end = messages.isEmpty() ? offset : log.end();
        return new Step<>(new Fetched(topic, id, log.start(), end, messages), cursor.nextOffset());
    }

    private LogSlice opened(PartitionId id, SegmentLog log, LogSlice slice) throws IOException {
        return context.opener().open(id, log, slice, ByteBuffer::allocate);
    }

    /** Empty for one that has expired, or that nobody can read. */
    private Optional<Fetched.Message> message(
            Topic topic, PartitionId id, Sieve sieve, RecordBatch batch, int number, ByteBuffer record) {
        long offset = batch.baseOffset() + number;
        try {
            RecordCodec.requireReadable(record.duplicate());
        } catch (InvalidBatchException e) {
            BatchRecords.unreadable(topic, id, offset, offset, e);
            context.listener().passedOver(topic, 1);
            return Optional.empty();
        }
        if (!sieve.admits(batch, record, 1)) {
            return Optional.empty();
        }
        return Optional.of(new Fetched.Message(
                offset, Instant.ofEpochMilli(batch.appendTimeMillis()), RecordCodec.decodeCompactly(record)));
    }
}
