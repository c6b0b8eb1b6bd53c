package io.mq.kafka.record;

import io.mq.core.message.topic.KafkaTopicConfig;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;

/** A topic's Kafka settings that affect the conversion of records. A value that cannot be parsed counts as unset. */
public record RecordSettings(KafkaTopicConfig config) {

    /** Before Kafka 4.0, this is the default of both limits on timestamps. */
    public static final String TIMESTAMP_DIFFERENCE_MAX = "message.timestamp.difference.max.ms";

    public static RecordSettings of(Topic topic) {
        return new RecordSettings(topic.config().get(TopicSetting.KAFKA_CONFIG).orElse(KafkaTopicConfig.NONE));
    }

    public boolean usesAppendTime() {
        return TimestampType.LOG_APPEND_TIME.name.equals(value(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG));
    }

    /** Returns a {@code max.message.bytes} that was above the node's limit when it was set. That limit may have risen. */
    long messageBytesMax() {
        return limit(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
    }

    long decompressedBytesMax() {
        return limit(TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES_CONFIG);
    }

    long ageMillisMax() {
        return timestampLimit(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG);
    }

    long leadMillisMax() {
        return timestampLimit(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG);
    }

    private long timestampLimit(String name) {
        return limit(value(name).isEmpty() ? TIMESTAMP_DIFFERENCE_MAX : name);
    }

    private long limit(String name) {
        String value = value(name);
        try {
            return value.isEmpty() ? Long.MAX_VALUE : Long.parseLong(value);
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }

    private String value(String name) {
        return config.find(name).orElse("").trim();
    }
}
