package io.mq.core.state.queue;

import io.mq.batch.Priority;
import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.log.LogUser;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where the partitions of a shard may have messages of each priority. A partition without priorities has no entry.
 * Modified only by the state machine thread; any thread may read.
 */
public final class PriorityIndex implements StatePart, LogUser {
    public static final StateTable<PartitionId, PriorityRanges> TABLE = StateTable.<PartitionId, PriorityRanges>named(
                    "partition_priority", 14, 18)
            .partitionKey(partition -> partition)
            .packedValue("ranges", PriorityRanges::pack)
            .readAs(StoredRow::nextPartition, row -> PriorityRanges.unpack(row.nextPacked()));

    private final Map<PartitionId, PriorityRanges> byPartition = new ConcurrentHashMap<>();
    private final TableChanges<PartitionId, PriorityRanges> changes = new TableChanges<>();

    public PriorityRanges of(PartitionId partition) {
        return byPartition.getOrDefault(partition, PriorityRanges.EMPTY);
    }

    public long heapBytes() {
        return byPartition.values().stream()
                .mapToLong(PriorityRanges::heapBytes)
                .sum();
    }

    @Override
    public void appended(PartitionId log, long baseOffset, RecordBatch batch) {
        if (!log.isSide() && (batch.priorityMax() != Priority.DEFAULT || byPartition.containsKey(log))) {
            set(log, of(log).append(baseOffset, batch.priorityMax()));
        }
    }

    @Override
    public void truncated(PartitionId log, long start) {
        set(log, of(log).from(start));
    }

    private void set(PartitionId partition, PriorityRanges ranges) {
        if (ranges.equals(of(partition))) {
            return;
        }
        Optional<PriorityRanges> row = Optional.of(ranges).filter(some -> !some.isEmpty());
        byPartition.compute(partition, (key, before) -> row.orElse(null));
        changes.set(partition, row);
    }

    @Override
    public long firstNeeded(PartitionId log) {
        return Long.MAX_VALUE;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        // The index follows the logs, and has no commands of its own.
    }

    @Override
    public void load(StateImage image) {
        byPartition.putAll(image.rows(TABLE));
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(TABLE, changes.take());
    }

    @Override
    public void clear() {
        byPartition.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        topic.logs().forEach(log -> set(log, PriorityRanges.EMPTY));
    }
}
