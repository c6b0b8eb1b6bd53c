package io.mq.core.state;

import io.mq.core.message.PartitionId;
import io.mq.core.storage.LogState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of each log's start and end. A partition that has never been written to has no row. */
final class LogRows extends StateTable<PartitionId, LogState> {

    LogRows() {
        super("partition_log");
    }

    static void write(DataOutput out, PartitionId partition) throws IOException {
        out.writeInt(partition.topicId());
        out.writeInt(partition.partition());
    }

    static PartitionId readPartition(DataInput in) throws IOException {
        return new PartitionId(in.readInt(), in.readInt());
    }

    @Override
    void write(DataOutput out, PartitionId partition, LogState log) throws IOException {
        write(out, partition);
        out.writeLong(log.start());
        out.writeLong(log.end());
        out.writeLong(log.activeBase());
        out.writeInt(log.activeBytes());
        out.writeLong(log.maxTimeMillis());
    }

    @Override
    Map.Entry<PartitionId, LogState> read(DataInput in, int version) throws IOException {
        return Map.entry(
                readPartition(in),
                new LogState(in.readLong(), in.readLong(), in.readLong(), in.readInt(), in.readLong()));
    }
}
