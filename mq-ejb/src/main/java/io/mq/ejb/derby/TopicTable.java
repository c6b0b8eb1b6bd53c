package io.mq.ejb.derby;

import io.mq.core.message.Names;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import io.mq.core.state.Catalog;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Stores the topic catalog. */
final class TopicTable extends CheckpointTable<Integer, Topic> {

    TopicTable() {
        super(
                Catalog.TOPICS,
                "topic",
                List.of(
                        "name",
                        "partitions",
                        "retention_ms",
                        "retention_bytes",
                        "message_bytes_max",
                        "validate_compressed",
                        "segment_bytes",
                        "created_at_ms",
                        "shards"),
                List.of("topic_id"));
    }

    @Override
    int schemaFor(Integer key, Topic topic) {
        return topic.name().length() > Names.CHARS_MAX ? Schema.WIDE_COLUMNS : Schema.OLDEST;
    }

    @Override
    void putValue(Parameters parameters, Topic topic) throws SQLException {
        TopicConfig config = topic.config();
        OptionalLong retentionBytes = config.retentionBytes();
        OptionalInt messageBytesMax = config.messageBytesMax();
        parameters
                .add(topic.name())
                .add(topic.partitions())
                .addNullable(config.retention().map(Duration::toMillis).orElse(null))
                .addNullable(retentionBytes.isPresent() ? retentionBytes.getAsLong() : null)
                .addNullable(messageBytesMax.isPresent() ? messageBytesMax.getAsInt() : null)
                .addNullable(config.validateCompressed().orElse(null))
                .add(topic.segmentBytes())
                .add(topic.createdAt())
                .add(topic.shards());
    }

    @Override
    void putKey(Parameters parameters, Integer id) throws SQLException {
        parameters.add((int) id);
    }

    @Override
    Map.Entry<Integer, Topic> read(Columns columns) throws SQLException {
        String name = columns.nextText();
        int partitions = columns.nextInt();
        Optional<Long> retention = columns.nextNullable(Long.class);
        Optional<Long> retentionBytes = columns.nextNullable(Long.class);
        Optional<Integer> messageBytesMax = columns.nextNullable(Integer.class);
        TopicConfig config = new TopicConfig(
                retention.map(Duration::ofMillis),
                retentionBytes.map(OptionalLong::of).orElse(OptionalLong.empty()),
                messageBytesMax.map(OptionalInt::of).orElse(OptionalInt.empty()),
                columns.nextNullable(Boolean.class));
        int segmentBytes = columns.nextInt();
        var createdAt = columns.nextTime();
        int shards = columns.nextInt();
        int id = columns.nextInt();
        return Map.entry(id, new Topic(id, name, partitions, config, segmentBytes, createdAt, shards));
    }
}
