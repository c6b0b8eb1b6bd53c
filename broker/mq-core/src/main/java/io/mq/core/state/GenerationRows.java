package io.mq.core.state;

import io.mq.core.message.PartitionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of the latest assignment generation for each group and partition. */
final class GenerationRows extends StateTable<GroupOffset.Key, Long> {

    GenerationRows() {
        super("group_generation", 5);
    }

    @Override
    void write(DataOutput out, GroupOffset.Key key, Long generation) throws IOException {
        out.writeUTF(key.group());
        LogRows.write(out, key.partition());
        out.writeLong(generation);
    }

    @Override
    Map.Entry<GroupOffset.Key, Long> read(DataInput in, int version) throws IOException {
        String group = in.readUTF();
        PartitionId partition = LogRows.readPartition(in);
        return Map.entry(new GroupOffset.Key(group, partition), in.readLong());
    }
}
