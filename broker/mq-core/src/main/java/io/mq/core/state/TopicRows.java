package io.mq.core.state;

import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The checkpoint table of topics, by id. An unset setting is encoded as 0, or as -1 if 0 is a valid value. */
final class TopicRows extends StateTable<Integer, Topic> {

    /** The snapshot format version whose topic rows have no shard count. */
    private static final int FIRST_VERSION = 1;

    TopicRows() {
        super("topic");
    }

    @Override
    void write(DataOutput out, Integer id, Topic topic) throws IOException {
        TopicConfig config = topic.config();
        out.writeInt(id);
        out.writeUTF(topic.name());
        out.writeInt(topic.partitions());
        out.writeLong(config.retention().map(Duration::toMillis).orElse(0L));
        out.writeLong(config.retentionBytes().orElse(0));
        out.writeInt(config.messageBytesMax().orElse(0));
        out.writeByte(config.validateCompressed().map(isOn -> isOn ? 1 : 0).orElse(-1));
        out.writeInt(topic.segmentBytes());
        out.writeLong(topic.createdAt().toEpochMilli());
        out.writeInt(topic.shards());
    }

    @Override
    Map.Entry<Integer, Topic> read(DataInput in, int version) throws IOException {
        int id = in.readInt();
        String name = in.readUTF();
        int partitions = in.readInt();
        long retention = in.readLong();
        long retentionBytes = in.readLong();
        int messageBytesMax = in.readInt();
        byte validateCompressed = in.readByte();
        TopicConfig config = new TopicConfig(
                retention == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(retention)),
                retentionBytes == 0 ? OptionalLong.empty() : OptionalLong.of(retentionBytes),
                messageBytesMax == 0 ? OptionalInt.empty() : OptionalInt.of(messageBytesMax),
                validateCompressed < 0 ? Optional.empty() : Optional.of(validateCompressed == 1));
        int segmentBytes = in.readInt();
        Instant createdAt = Instant.ofEpochMilli(in.readLong());
        int shards = version == FIRST_VERSION ? 1 : in.readInt();
        return Map.entry(id, new Topic(id, name, partitions, config, segmentBytes, createdAt, shards));
    }
}
