package io.mq.core.state.schedule;

import io.mq.core.command.schedule.AppendOccurrencesCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.log.Logs;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.topic.Catalog;
import java.io.IOException;
import java.util.List;

/**
 * The sequence number of the last occurrence that each of a shard's partitions has appended. Modified only by the state
 * machine thread; any thread may read.
 */
public final class AppendedOccurrences implements StatePart {

    public static final StateTable<PartitionId, Long> TABLE = StateTable.<PartitionId, Long>named("appended_occurrence")
            .partitionKey(partition -> partition)
            .value("sequence_no", ColumnType.LONG, sequence -> sequence)
            .readAs(StoredRow::nextPartition, StoredRow::nextLong);

    private final Catalog catalog;
    private final Logs logs;
    private final Rows<PartitionId, Long> byPartition = new Rows<>(TABLE);

    public AppendedOccurrences(Catalog catalog, Logs logs) {
        this.catalog = catalog;
        this.logs = logs;
    }

    /** Returns 0 if the partition has no occurrence. */
    public long lastSequence(PartitionId partition) {
        return byPartition.getOrDefault(partition, 0L);
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(byPartition);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(AppendOccurrencesCommand.class, this::append);
    }

    private boolean append(AppendOccurrencesCommand command) throws IOException {
        PartitionId partition = command.partition();
        if (lastSequence(partition) != command.after()) {
            return false;
        }
        logs.append(catalog.require(partition.topicId()), partition, command.batch());
        markAppended(command);
        return true;
    }

    /** Records that the log has the command's batch. {@code mq recover} calls this after it has rebuilt the log. */
    public void markAppended(AppendOccurrencesCommand command) {
        if (logs.find(command.partition()).isPresent()) {
            byPartition.put(command.partition(), Math.max(lastSequence(command.partition()), command.through()));
        }
    }

    @Override
    public void removeTopic(Topic topic) {
        topic.logs().forEach(byPartition::remove);
    }
}
