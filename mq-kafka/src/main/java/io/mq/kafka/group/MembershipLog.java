package io.mq.kafka.group;

import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Takes the place of a partition of {@code __consumer_offsets} for one term of a coordinator. The shard keeps the
 * latest record of each key, like a fully compacted log. Offset records are dropped, because {@link OffsetApis} stores
 * offsets in the shards of their partitions.
 *
 * <p>One write is in flight at a time, and none follows a failed one. The stored records are therefore always a state
 * that the coordinator has had. Thread-safe.
 */
final class MembershipLog implements PartitionWriter, CoordinatorLoader<CoordinatorRecord> {

    private static final Logger LOG = System.getLogger(MembershipLog.class.getName());

    /** Limits a classic group's subscriptions and assignments together. Kafka's default is 1 MiB. */
    static final int APPEND_BYTES_MAX = 4 << 20;

    /** Waiting appends are combined into one write until it has this size. */
    private static final int COMBINED_BYTES = 256 << 10;

    private static final LogConfig CONFIG =
            new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, APPEND_BYTES_MAX));

    /** @param end the log's end offset after the append */
    private record Append(List<MembershipRecord> records, int bytes, long end) {}

    private final Function<List<MembershipRecord>, CompletableFuture<Boolean>> store;
    private final Executor executor;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /** This field and all following ones are guarded by {@code this}. */
    private final Queue<Append> waiting = new ArrayDeque<>();

    /** The records to replay. */
    private List<MembershipRecord> stored;

    private boolean isWriting;
    private long end;
    private Listener listener;

    MembershipLog(
            List<MembershipRecord> stored,
            Function<List<MembershipRecord>, CompletableFuture<Boolean>> store,
            Executor executor) {
        this.stored = stored;
        this.store = store;
        this.executor = executor;
    }

    /** Returns a future that completes when the coordinator accepts requests. */
    CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns whether the coordinator's memory may differ from the stored records, so that it must be replaced. */
    boolean hasFailed() {
        return failure.isDone();
    }

    /** Stops all writes. */
    void fail(Throwable cause) {
        failure.complete(cause);
        loaded.completeExceptionally(new NotCoordinatorException(cause.getMessage()));
    }

    @Override
    public synchronized CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        List<MembershipRecord> records = stored;
        stored = List.of();
        try {
            GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
            for (MembershipRecord record : records) {
                ByteBuffer content = record.content().duplicate();
                ByteBuffer key = ByteBuffer.wrap(new Unpacker(content).nextBytes());
                coordinator.replay(
                        record.position(),
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        serde.deserialize(key, content.slice()));
                end = record.position() + 1;
            }
        } catch (RuntimeException e) {
            discard(records, e);
            return CompletableFuture.failedFuture(e);
        }
        if (end > 0) {
            coordinator.updateLastWrittenOffset(end);
            coordinator.updateLastCommittedOffset(end);
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Members simply join again and no offset is lost, while a record that cannot be replayed would stop all groups. */
    private void discard(List<MembershipRecord> records, RuntimeException cause) {
        LOG.log(Level.WARNING, "The members of Kafka groups cannot be loaded, and must join again", cause);
        var unused = store.apply(records.stream()
                        .map(record -> deletion(record.key(), record.position()))
                        .toList())
                .whenComplete((done, ignored) -> fail(cause));
    }

    @Override
    public void registerListener(TopicPartition partition, Listener registered) {
        synchronized (this) {
            listener = registered;
        }
        // Kafka registers the listener when the coordinator becomes active.
        loaded.complete(null);
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener registered) {
        fail(new NotCoordinatorException("the coordinator was unloaded"));
    }

    @Override
    public LogConfig config(TopicPartition partition) {
        return CONFIG;
    }

    @Override
    public synchronized long append(
            TopicPartition partition, VerificationGuard guard, MemoryRecords batch, short transactionVersion) {
        if (hasFailed()) {
            throw new NotCoordinatorException(failure.join().getMessage());
        }
        if (batch.sizeInBytes() > APPEND_BYTES_MAX) {
            throw new RecordTooLargeException("a group's subscriptions and assignments may have %d bytes, found %d"
                    .formatted(APPEND_BYTES_MAX, batch.sizeInBytes()));
        }
        List<MembershipRecord> records = new ArrayList<>();
        for (Record record : batch.records()) {
            if (record.key().getShort(record.key().position()) != CoordinatorRecordType.OFFSET_COMMIT.id()) {
                records.add(convert(record, end));
            }
            end++;
        }
        waiting.add(new Append(records, batch.sizeInBytes(), end));
        if (!isWriting) {
            isWriting = true;
            executor.execute(() -> writeNext(partition));
        }
        return end;
    }

    private static MembershipRecord convert(Record record, long position) {
        String key = digest(record.key());
        return record.hasValue()
                ? new MembershipRecord(
                        key, position, Packer.pack(out -> out.add(record.key()).addRaw(record.value())))
                : deletion(key, position);
    }

    private static MembershipRecord deletion(String key, long position) {
        return new MembershipRecord(key, position, ByteBuffer.allocate(0));
    }

    /** Kafka's keys have no length limit, because they can contain a regular expression. */
    private static String digest(ByteBuffer key) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(key.duplicate());
            return HexFormat.of().formatHex(sha.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    private void writeNext(TopicPartition partition) {
        Append next = takeWaiting();
        if (next == null) {
            return;
        }
        CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
        var unused = (next.records.isEmpty() ? written : written.thenCompose(ready -> store.apply(next.records)))
                .thenRunAsync(
                        () -> {
                            listener().onHighWatermarkUpdated(partition, next.end);
                            writeNext(partition);
                        },
                        executor)
                .exceptionally(cause -> {
                    fail(cause);
                    return null;
                });
    }

    private synchronized Listener listener() {
        return listener;
    }

    private synchronized Append takeWaiting() {
        isWriting = !waiting.isEmpty() && !hasFailed();
        if (!isWriting) {
            return null;
        }
        List<MembershipRecord> records = new ArrayList<>();
        int bytes = 0;
        long last = 0;
        while (!waiting.isEmpty() && bytes < COMBINED_BYTES) {
            Append append = waiting.remove();
            records.addAll(append.records);
            bytes += append.bytes;
            last = append.end;
        }
        return new Append(records, bytes, last);
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition, String transactionalId, long producerId, short epoch, int version) {
        return CompletableFuture.failedFuture(new UnsupportedVersionException("mq has no Kafka transactions"));
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long before) {
        // Replaced records are gone already.
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        fail(new NotCoordinatorException("the coordinator has stopped"));
    }
}
