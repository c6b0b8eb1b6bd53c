package io.mq.core.state.transaction;

import static io.mq.core.state.table.ColumnType.LARGE_BYTES;
import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionParts.OffsetPart;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.Totals;
import io.mq.core.message.Claim;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableChanges;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The {@linkplain TransactionRow rows} of a shard's unfinished transactions. {@code TransactionHandlers} applies their
 * commands. Modified only by the state machine thread; any thread may read.
 *
 * <p>When a topic or group is deleted, or a log group seeks, the affected parts are dropped from the prepared rows. The
 * result is the same as if those transactions had been decided just before, so their commits cannot fail.
 */
public final class Transactions implements StatePart {

    private record GroupPartition(String group, PartitionId partition) {}

    public static final StateTable<String, TransactionRow> ROWS = StateTable.<String, TransactionRow>named(
                    "transaction_row")
            .derivedKey("id", TEXT, id -> id)
            .value("content", LARGE_BYTES, TransactionRow::toBytes)
            .derivedValue(
                    "plain_bytes", LONG, transaction -> transaction.parts().plainBytes())
            .readKeyedBy(TransactionRow::id, row -> TransactionRow.fromBytes(row.nextBytes()));

    private final Map<String, TransactionRow> byId = new ConcurrentHashMap<>();

    /** The ids of the XA transactions that this shard coordinates. */
    private final Map<String, String> idByXid = new ConcurrentHashMap<>();

    /** The number of prepared offsets for each group and partition. */
    private final Totals<GroupPartition> preparedOffsets = new Totals<>();

    private final AtomicLong heapBytes = new AtomicLong();
    private final Totals<String> heapBytesByOwner = new Totals<>();
    private final Set<Size> largestFirst = new ConcurrentSkipListSet<>(
            Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::id));
    private final TableChanges<String, TransactionRow> changes = new TableChanges<>();

    /** The rows added since the last checkpoint. Most end before the next one, and never reach the database. */
    private final Set<String> unsaved = new HashSet<>();

    /** For metrics only; not part of the stored state. */
    private final AtomicLong droppedReplies = new AtomicLong();

    private record Size(long bytes, String id) {
        Size(TransactionRow row) {
            this(row.heapBytes(), row.id());
        }
    }

    public Transactions() {}

    public Optional<TransactionRow> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the row of an XA transaction, if this shard is its coordinator. */
    public Optional<TransactionRow> findByXid(String xid) {
        return Optional.ofNullable(idByXid.get(xid)).flatMap(this::find);
    }

    /** Returns the prepared transaction that holds a message. Scans all rows. */
    public Optional<TransactionRow> findHolder(QueueId queue, long offset) {
        return all().stream()
                .filter(row -> row.parts().acks().stream()
                        .filter(part -> part.queue().equals(queue))
                        .flatMap(part -> part.messages().stream())
                        .anyMatch(ack -> ack.offset() == offset))
                .findAny();
    }

    /** Returns a live, read-only view of all rows, in no particular order. */
    public Collection<TransactionRow> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the estimated heap size of all rows. */
    public long heapBytes() {
        return heapBytes.get();
    }

    public long heapBytesOf(String owner) {
        return heapBytesByOwner.of(owner);
    }

    public Map<String, Long> heapBytesByOwner() {
        return heapBytesByOwner.asMap();
    }

    public Optional<TransactionRow> findLargest() {
        return largestFirst.stream().findFirst().flatMap(size -> find(size.id));
    }

    /**
     * Checks that a partition may be assigned to another consumer. While an offset is prepared, nobody knows where that
     * consumer would have to start.
     *
     * @throws BrokerException with {@link Reason#TRANSACTION_UNDECIDED}
     */
    public void requireNoPreparedOffset(String group, PartitionId partition) {
        if (hasPreparedOffset(group, partition)) {
            throw BrokerException.of(
                    Reason.TRANSACTION_UNDECIDED,
                    "partition %d cannot be assigned while a transaction is committing its offset; retry"
                            .formatted(partition.partition()),
                    Map.of("consumer_group", group));
        }
    }

    public boolean hasPreparedOffset(String group, PartitionId partition) {
        return preparedOffsets.of(new GroupPartition(group, partition)) > 0;
    }

    public boolean hasPreparedOffsetAbove(String group, PartitionId partition, long offset) {
        return hasPreparedOffset(group, partition)
                && all().stream()
                        .flatMap(row -> row.parts().offsets().stream())
                        .anyMatch(part -> part.group().equals(group)
                                && part.partition().equals(partition)
                                && part.offset() > offset);
    }

    /** Stores a new or changed row, or removes the row if it is no longer {@linkplain TransactionRow#isNeeded needed}. */
    @StateMachineOnly
    public void update(TransactionRow row) {
        if (row.isNeeded()) {
            if (!byId.containsKey(row.id()) && !changes.isRemoved(row.id())) {
                unsaved.add(row.id());
            }
            put(row);
            changes.put(row.id(), row);
        } else {
            find(row.id()).ifPresent(this::remove);
        }
    }

    private void put(TransactionRow row) {
        // Count the new row before the old one is subtracted, so that readers never miss a prepared offset.
        count(row, 1);
        TransactionRow replaced = byId.put(row.id(), row);
        if (replaced != null) {
            count(replaced, -1);
            largestFirst.remove(new Size(replaced));
        }
        largestFirst.add(new Size(row));
        if (row.header().isCoordinator() && !row.header().xid().isEmpty()) {
            idByXid.put(row.header().xid(), row.id());
        }
    }

    private void remove(TransactionRow row) {
        byId.remove(row.id());
        idByXid.remove(row.header().xid(), row.id());
        count(row, -1);
        largestFirst.remove(new Size(row));
        if (unsaved.remove(row.id())) {
            changes.cancelPut(row.id());
        } else {
            changes.remove(row.id());
        }
    }

    private void count(TransactionRow row, int sign) {
        long bytes = sign * row.heapBytes();
        heapBytes.addAndGet(bytes);
        heapBytesByOwner.add(row.header().owner(), bytes);
        for (OffsetPart part : row.parts().offsets()) {
            preparedOffsets.add(new GroupPartition(part.group(), part.partition()), sign);
        }
    }

    /** Drops the batches of a transaction. Only an offline recovery may call this, after it has stored them itself. */
    public void dropBatches(String id) {
        find(id).ifPresent(row -> update(row.with(row.parts().withBatches(List.of()))));
    }

    /** Drops a group's prepared acks and offsets in the matching partitions. */
    @StateMachineOnly
    public void dropConsumption(String group, Predicate<PartitionId> isAffected) {
        dropParts(parts ->
                parts.withoutConsumption((name, partition) -> name.equals(group) && isAffected.test(partition)));
    }

    /** Returns how many prepared messages have lost their temporary destination since the last call. */
    public long takeDroppedReplies() {
        return droppedReplies.getAndSet(0);
    }

    @Override
    public void removeTopic(Topic topic) {
        if (Claim.isTemporaryName(topic.name())) {
            all().stream()
                    .flatMap(row -> row.parts().batches().stream())
                    .filter(part -> part.log().topicId() == topic.id())
                    .forEach(part -> droppedReplies.addAndGet(part.batch().count()));
        }
        dropParts(parts -> parts.withoutPartitions(partition -> partition.topicId() == topic.id()));
    }

    private void dropParts(UnaryOperator<TransactionParts> filter) {
        for (TransactionRow row : byId.values()) {
            TransactionParts rest = filter.apply(row.parts());
            if (rest.count() < row.parts().count()) {
                update(row.with(rest));
            }
        }
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        // TransactionHandlers registers the commands, because they change several parts of the state.
    }

    @Override
    public void load(StateImage image) {
        image.rows(ROWS).values().forEach(this::put);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        unsaved.clear();
        delta.add(ROWS, changes.take());
    }

    @Override
    public void clear() {
        byId.clear();
        idByXid.clear();
        preparedOffsets.clear();
        heapBytes.set(0);
        heapBytesByOwner.clear();
        largestFirst.clear();
    }
}
