package io.mq.core.state;

import io.mq.core.message.TopicKey;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of wrapped topic encryption keys, by key id. */
final class TopicKeyRows extends StateTable<Long, TopicKey> {

    TopicKeyRows() {
        super("topic_key", 4);
    }

    @Override
    void write(DataOutput out, Long id, TopicKey key) throws IOException {
        byte[] wrapped = key.wrappedBytes();
        out.writeLong(id);
        out.writeInt(key.topicId());
        out.writeLong(key.masterKeyId());
        out.writeInt(wrapped.length);
        out.write(wrapped);
    }

    @Override
    Map.Entry<Long, TopicKey> read(DataInput in, int version) throws IOException {
        long id = in.readLong();
        int topicId = in.readInt();
        long masterKeyId = in.readLong();
        byte[] wrapped = new byte[in.readInt()];
        in.readFully(wrapped);
        return Map.entry(id, new TopicKey(topicId, id, masterKeyId, wrapped));
    }
}
