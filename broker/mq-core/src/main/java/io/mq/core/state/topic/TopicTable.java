package io.mq.core.state.topic;

import static io.mq.core.state.table.ColumnType.INT;
import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.NULLABLE_BOOLEAN;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Describes the checkpoint table of topics, by id. An unset setting is null. */
final class TopicTable {

    private TopicTable() {}

    static StateTable<Integer, Topic> describe() {
        return StateTable.<Integer, Topic>named("topic")
                .key("topic_id", INT, id -> id)
                .value("name", TEXT, Topic::name)
                .value("partitions", INT, Topic::partitions)
                .value(
                        "retention_ms",
                        LONG.withNullAs(0L),
                        topic -> millisOrNull(topic.config().retention()))
                .value(
                        "retention_bytes",
                        LONG.withNullAs(0L),
                        topic -> orNull(topic.config().retentionBytes()))
                .value(
                        "message_bytes_max",
                        INT.withNullAs(0),
                        topic -> orNull(topic.config().messageBytesMax()))
                .value(
                        "validate_compressed",
                        NULLABLE_BOOLEAN,
                        topic -> topic.config().validateCompressed().orElse(null))
                .value("segment_bytes", INT, Topic::segmentBytes)
                .value("created_at_ms", LONG, topic -> topic.createdAt().toEpochMilli())
                .value("shards", INT, Topic::shards)
                .readKeyedBy(Topic::id, TopicTable::read);
    }

    private static Topic read(StoredRow row) {
        return new Topic(
                row.nextInt(),
                row.nextText(),
                row.nextInt(),
                readConfig(row),
                row.nextInt(),
                row.nextTime(),
                row.nextInt());
    }

    private static TopicConfig readConfig(StoredRow row) {
        return new TopicConfig(
                row.nextNullable(Long.class).map(Duration::ofMillis),
                row.nextNullable(Long.class).map(OptionalLong::of).orElse(OptionalLong.empty()),
                row.nextNullable(Integer.class).map(OptionalInt::of).orElse(OptionalInt.empty()),
                row.nextNullable(Boolean.class));
    }

    private static Long millisOrNull(Optional<Duration> setting) {
        return setting.map(Duration::toMillis).orElse(null);
    }

    private static Long orNull(OptionalLong setting) {
        return setting.isPresent() ? setting.getAsLong() : null;
    }

    private static Integer orNull(OptionalInt setting) {
        return setting.isPresent() ? setting.getAsInt() : null;
    }
}
