package io.mq.ejb.derby;

import io.mq.core.message.TopicKey;
import io.mq.core.state.TopicKeys;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores the topics' encryption keys, each wrapped by a master key. */
final class TopicKeyTable extends CheckpointTable<Long, TopicKey> {

    private static final int SINCE = 8;

    TopicKeyTable() {
        super(TopicKeys.KEYS, SINCE, "topic_key", List.of("topic_id", "master_key_id", "wrapped"), List.of("key_id"));
    }

    @Override
    void putValue(Parameters parameters, TopicKey key) throws SQLException {
        parameters.add(key.topicId()).add(key.masterKeyId()).add(key.wrappedBytes());
    }

    @Override
    void putKey(Parameters parameters, Long id) throws SQLException {
        parameters.add((long) id);
    }

    @Override
    Map.Entry<Long, TopicKey> read(Columns columns) throws SQLException {
        int topicId = columns.nextInt();
        long masterKeyId = columns.nextLong();
        byte[] wrapped = columns.nextBytes();
        long id = columns.nextLong();
        return Map.entry(id, new TopicKey(topicId, id, masterKeyId, wrapped));
    }
}
