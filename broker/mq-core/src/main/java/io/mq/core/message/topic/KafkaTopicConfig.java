package io.mq.core.message.topic;

import io.mq.batch.Compression;
import io.mq.batch.KafkaCodec;
import io.mq.core.message.Bounds;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The Kafka settings of a topic that have no {@link TopicSetting} of their own. */
public record KafkaTopicConfig(SortedMap<String, String> values) {

    public static final KafkaTopicConfig NONE = new KafkaTopicConfig(new TreeMap<>());

    /** Enough for all of Kafka's topic settings. Every shard keeps a copy in memory. */
    public static final int BYTES_MAX = 2 << 10;

    public KafkaTopicConfig {
        SortedMap<String, String> stored = new TreeMap<>();
        values.forEach((name, value) -> stored.put(Packer.asStored(name), Packer.asStored(value)));
        values = Collections.unmodifiableSortedMap(stored);
    }

    /** Returns the change that a request asks for. An empty map changes nothing, because protobuf cannot omit one. */
    public static Optional<KafkaTopicConfig> fromRequest(Map<String, String> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(new KafkaTopicConfig(new TreeMap<>(values)));
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns the codec in which {@code compression.type} has batches stored, or empty if the producer chooses. */
    public Optional<Compression> compression() {
        return codec().map(KafkaCodec::substitute);
    }

    /** Returns the codec that {@code compression.type} names, or empty if the producer chooses. */
    public Optional<KafkaCodec> codec() {
        return switch (values.getOrDefault("compression.type", "").trim()) {
            case "none", "uncompressed" -> Optional.of(KafkaCodec.NONE);
            case "gzip" -> Optional.of(KafkaCodec.GZIP);
            case "snappy" -> Optional.of(KafkaCodec.SNAPPY);
            case "lz4" -> Optional.of(KafkaCodec.LZ4);
            case "zstd" -> Optional.of(KafkaCodec.ZSTD);
            default -> Optional.empty();
        };
    }

    /**
     * Applies a change, in which an empty value removes its name and {@link #NONE} removes all. The state machine merges,
     * so that concurrent changes of different names both take effect.
     */
    KafkaTopicConfig with(KafkaTopicConfig change) {
        SortedMap<String, String> merged = new TreeMap<>(change.values.isEmpty() ? change.values : values);
        merged.putAll(change.values);
        merged.values().removeIf(String::isEmpty);
        return new KafkaTopicConfig(merged).checked();
    }

    KafkaTopicConfig checked() {
        int bytes = Packer.sizeOf(this::pack);
        if (bytes > BYTES_MAX) {
            throw Bounds.invalid(
                    "config.kafka_config", "must have at most %d bytes, found %d".formatted(BYTES_MAX, bytes));
        }
        return this;
    }

    void pack(Packer out) {
        out.addAll(values.entrySet(), entry -> out.add(entry.getKey()).add(entry.getValue()));
    }

    static KafkaTopicConfig unpack(Unpacker in) {
        SortedMap<String, String> values = new TreeMap<>();
        in.nextList(() -> Map.entry(in.nextText(), in.nextText()))
                .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
        return new KafkaTopicConfig(values);
    }
}
