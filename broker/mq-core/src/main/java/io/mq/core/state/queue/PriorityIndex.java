package io.mq.core.state.queue;

import io.mq.batch.Priority;
import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.log.LogUser;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.List;

/**
 * Where the partitions of a shard may have messages of each priority. A partition without priorities has no entry.
 * Modified only by the state machine thread; any thread may read.
 */
public final class PriorityIndex implements StatePart, LogUser {
    public static final StateTable<PartitionId, PriorityRanges> TABLE = StateTable.<PartitionId, PriorityRanges>named(
                    "partition_priority")
            .partitionKey(partition -> partition)
            .packedValue("ranges", PriorityRanges::pack)
            .readAs(StoredRow::nextPartition, row -> PriorityRanges.unpack(row.nextPacked()));

    private final Rows<PartitionId, PriorityRanges> byPartition = new Rows<>(TABLE);

    public PriorityRanges of(PartitionId partition) {
        return byPartition.getOrDefault(partition, PriorityRanges.EMPTY);
    }

    public long heapBytes() {
        return byPartition.asMap().values().stream()
                .mapToLong(PriorityRanges::heapBytes)
                .sum();
    }

    @Override
    public void appended(PartitionId log, long baseOffset, RecordBatch batch) {
        if (!log.isSide()
                && (batch.priorityMax() != Priority.DEFAULT
                        || byPartition.find(log).isPresent())) {
            set(log, of(log).append(baseOffset, batch.priorityMax()));
        }
    }

    @Override
    public void truncated(PartitionId log, long start) {
        set(log, of(log).from(start));
    }

    private void set(PartitionId partition, PriorityRanges ranges) {
        if (ranges.isEmpty()) {
            byPartition.remove(partition);
        } else if (!ranges.equals(of(partition))) {
            byPartition.put(partition, ranges);
        }
    }

    @Override
    public long firstNeeded(PartitionId log) {
        return Long.MAX_VALUE;
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(byPartition);
    }

    @Override
    public void removeTopic(Topic topic) {
        topic.logs().forEach(byPartition::remove);
    }
}
