package io.mq.kafka.group;

import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.error.Failures;
import io.mq.core.message.Packer;
import io.mq.core.message.Sha256;
import io.mq.core.message.Unpacker;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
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

    /** Waiting appends are combined into one write up to this size, at which the coordinator also splits them if it can. */
    private static final int COMBINED_BYTES = 256 << 10;

    /** The size of a stored record's key, position and lengths. */
    private static final int RECORD_BYTES = 80;

    /** Leaves room for the prefix in a key. */
    private static final int DIGEST_BYTES = 28;

    /** A quarter, because the smallest records have four times their size when they are stored. */
    private static final LogConfig CONFIG =
            new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, COMBINED_BYTES / 4));

    /** @param end the log's end offset after the append */
    private record Append(List<MembershipRecord> records, int bytes, long end) {}

    private final Function<List<MembershipRecord>, CompletableFuture<Boolean>> store;
    private final Supplier<List<MembershipRecord>> stored;
    private final int writeBytesMax;
    private final Executor executor;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /** This field and all following ones are guarded by {@code this}. */
    private final Queue<Append> waiting = new ArrayDeque<>();

    private boolean isWriting;
    private long end;
    private Listener listener;

    MembershipLog(
            Supplier<List<MembershipRecord>> stored,
            Function<List<MembershipRecord>, CompletableFuture<Boolean>> store,
            int writeBytesMax,
            Executor executor) {
        this.stored = stored;
        this.store = store;
        this.writeBytesMax = writeBytesMax;
        this.executor = executor;
    }

    /** Returns a future that completes when the coordinator accepts requests. */
    CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns why the coordinator's memory may differ from the stored records, if it may. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure.getNow(null));
    }

    /** Stops all writes. */
    void fail(Throwable cause) {
        failure.complete(Failures.cause(cause));
        loaded.completeExceptionally(new NotCoordinatorException(cause.getMessage()));
    }

    @Override
    public synchronized CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        try {
            GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
            for (MembershipRecord record : stored.get()) {
                ByteBuffer content = record.content().duplicate();
                ByteBuffer key = ByteBuffer.wrap(new Unpacker(content).nextBytes());
                coordinator.replay(
                        record.position(),
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        markOutdated(serde.deserialize(key, content.slice())));
                end = record.position() + 1;
            }
        } catch (RuntimeException e) {
            discard(e);
            return CompletableFuture.failedFuture(e);
        }
        if (end > 0) {
            coordinator.updateLastWrittenOffset(end);
            coordinator.updateLastCommittedOffset(end);
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Dates a record before everything that this coordinator will see. Its writer had another {@link TopicFeed} and
     * perhaps another clock, and a version or time that lies ahead would keep the group from getting new topics.
     */
    private static CoordinatorRecord markOutdated(CoordinatorRecord record) {
        if (record.value().message() instanceof ConsumerGroupRegularExpressionValue pattern) {
            pattern.setVersion(0).setTimestamp(0);
        } else if (record.value().message() instanceof ConsumerGroupTargetAssignmentMetadataValue assignment) {
            assignment.setAssignmentTimestamp(0);
        }
        return record;
    }

    /** Members simply join again and no offset is lost, while a record that cannot be replayed would stop all groups. */
    private void discard(RuntimeException cause) {
        List<MembershipRecord> records = stored.get();
        LOG.log(Level.WARNING, "The members of Kafka groups cannot be loaded, and must join again", cause);
        CompletableFuture<Boolean> deleted = CompletableFuture.completedFuture(true);
        for (int from = 0; from < records.size(); from += COMBINED_BYTES / RECORD_BYTES) {
            List<MembershipRecord> some = records.stream()
                    .skip(from)
                    .limit(COMBINED_BYTES / RECORD_BYTES)
                    .map(record -> deletion(record.key(), record.position()))
                    .toList();
            deleted = deleted.thenCompose(done -> store.apply(some));
        }
        var _ = deleted.whenComplete((done, ignored) -> fail(cause));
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
        // A shutdown closes this log first. Otherwise the coordinator has found the replayed groups unusable.
        if (!failure.isDone()) {
            discard(new IllegalStateException("Kafka's coordinator has unloaded its groups"));
        }
    }

    @Override
    public LogConfig config(TopicPartition partition) {
        return CONFIG;
    }

    @Override
    public synchronized long append(
            TopicPartition partition, VerificationGuard guard, MemoryRecords batch, short transactionVersion) {
        if (failure.isDone()) {
            throw new NotCoordinatorException(failure.join().getMessage());
        }
        List<MembershipRecord> records = new ArrayList<>();
        long position = end;
        for (Record record : batch.records()) {
            if (record.key().getShort(record.key().position()) != CoordinatorRecordType.OFFSET_COMMIT.id()) {
                records.add(convert(record, position));
            }
            position++;
        }
        int bytes = records.stream()
                .mapToInt(record -> RECORD_BYTES + record.content().remaining())
                .sum();
        if (bytes > writeBytesMax) {
            // The coordinator undoes this append, and fails only the requests in it.
            throw new RecordTooLargeException(
                    "a group's subscriptions and assignments may have %d bytes, found %d; raise mq.limits.message-bytes-max"
                            .formatted(writeBytesMax, bytes));
        }
        end = position;
        waiting.add(new Append(records, bytes, end));
        if (!isWriting) {
            isWriting = true;
            executor.execute(() -> writeNext(partition));
        }
        return end;
    }

    private static MembershipRecord convert(Record record, long position) {
        String key = MembershipRecord.keyPrefix(groupOf(record.key())) + digest(record.key());
        return record.hasValue()
                ? new MembershipRecord(
                        key, position, Packer.pack(out -> out.add(record.key()).addRaw(record.value())))
                : deletion(key, position);
    }

    private static MembershipRecord deletion(String key, long position) {
        return new MembershipRecord(key, position, ByteBuffer.allocate(0));
    }

    /** Each of Kafka's keys starts with its type, the length of the group id, and the group id. */
    private static String groupOf(ByteBuffer key) {
        return Utils.utf8(key, 2 * Short.BYTES, key.getShort(key.position() + Short.BYTES));
    }

    /** Kafka's keys have no length limit, because they can contain a regular expression. */
    private static String digest(ByteBuffer key) {
        MessageDigest sha = Sha256.newDigest();
        sha.update(key.duplicate());
        return HexFormat.of().formatHex(sha.digest(), 0, DIGEST_BYTES);
    }

    private void writeNext(TopicPartition partition) {
        Append next = takeWaiting();
        if (next == null) {
            return;
        }
        CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
        var _ = (next.records.isEmpty() ? written : written.thenCompose(ready -> store.apply(next.records)))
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
        isWriting = !waiting.isEmpty() && !failure.isDone();
        if (!isWriting) {
            return null;
        }
        List<MembershipRecord> records = new ArrayList<>();
        int bytes = 0;
        long last = 0;
        while (!waiting.isEmpty() && (bytes == 0 || bytes + waiting.element().bytes <= COMBINED_BYTES)) {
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
