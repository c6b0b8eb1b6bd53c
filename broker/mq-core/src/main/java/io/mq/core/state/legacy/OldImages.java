package io.mq.core.state.legacy;

import io.mq.core.state.access.AccessState;
import io.mq.core.state.compaction.Compactions;
import io.mq.core.state.connection.ConnectionRecords;
import io.mq.core.state.deduplication.DeduplicationIds;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.Generations;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.group.GroupRecords;
import io.mq.core.state.group.IdleTimes;
import io.mq.core.state.kafka.AssignedTopics;
import io.mq.core.state.kafka.KafkaGroupState;
import io.mq.core.state.log.Logs;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.queue.Backlogs;
import io.mq.core.state.queue.DelayIndexes;
import io.mq.core.state.queue.PriorityIndex;
import io.mq.core.state.schedule.AppendedOccurrences;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.table.Column;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.topic.Catalog;
import io.mq.core.state.topic.Placements;
import io.mq.core.state.transaction.Transactions;
import io.mq.core.state.transaction.Transactors;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/** The tables in state images of the versions 1 to 16. They follow the header in a fixed order, without their names. */
public final class OldImages {

    /** The version of mq 0.6.0. */
    public static final int VERSION = 16;

    private static final List<StateTable<?, ?>> TABLES = List.of(
            Catalog.TOPICS,
            Logs.LOGS,
            GroupOffsets.OFFSETS,
            ProducerStates.PRODUCERS,
            ProducerStates.SEQUENCES,
            FeatureLevel.NUMBERS,
            AccessState.ENTRIES,
            TopicKeys.KEYS,
            Generations.LATEST,
            Placements.BY_TOPIC,
            GroupRecords.GROUPS,
            GroupRecords.SETTINGS,
            Catalog.LIFETIMES,
            Backlogs.PAGES,
            DelayIndexes.PAGES,
            Logs.TIERED,
            Transactions.ROWS,
            Transactors.LAST,
            ConnectionRecords.CLAIMS,
            KafkaGroupState.MEMBERSHIP,
            Compactions.TABLE,
            PriorityIndex.TABLE,
            DeduplicationIds.PAGES,
            IdleTimes.TABLE,
            AssignedTopics.TABLE,
            ScheduleState.DECLARED,
            ScheduleState.PROGRESS,
            AppendedOccurrences.TABLE,
            KafkaGroupState.IDS);

    /** For each version from 1, how many of the {@link #TABLES} it has. */
    private static final int[] TABLE_COUNTS = {5, 5, 6, 8, 9, 11, 15, 15, 16, 18, 19, 20, 21, 23, 25, 29};

    private OldImages() {}

    /** Returns the header's image with the rows that follow it. */
    public static StateImage readTables(StateImage header, DataInput in, int version) throws IOException {
        StateImage image = header;
        for (StateTable<?, ?> table : TABLES.subList(0, TABLE_COUNTS[version - 1])) {
            image = table.read(image, in, column -> read(column, in, version));
        }
        return NumberRows.unfold(image);
    }

    private static Object read(Column<?> column, DataInput in, int version) throws IOException {
        if (version == 1 && column.name().equals("shards")) {
            return 1;
        }
        return version < 8 && column.type().equals(ColumnType.LONG_TEXT)
                ? in.readUTF()
                : column.type().read(in);
    }

    /** Writes the tables in {@link #VERSION}. */
    public static void writeTables(StateImage image, DataOutput out) throws IOException {
        StateImage folded = NumberRows.fold(image);
        if (!TABLES.containsAll(folded.tables().keySet())) {
            throw new IllegalStateException("one of the tables %s has rows that need a higher feature level"
                    .formatted(folded.tables().keySet()));
        }
        for (StateTable<?, ?> table : TABLES) {
            table.write(folded, out);
        }
    }
}
