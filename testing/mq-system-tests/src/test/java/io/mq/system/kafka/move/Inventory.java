package io.mq.system.kafka.move;

import com.google.common.collect.Sets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** What one side holds while nothing writes records to it. */
record Inventory(Admin admin, Map<TopicPartition, NavigableMap<Long, Content>> logs) {

    /** The settings whose defaults differ, as docs/reference/kafka.md says. They count only if a topic sets them. */
    private static final Set<String> OTHER_DEFAULTS =
            Set.of("max.message.bytes", "max.compaction.lag.ms", "message.timestamp.after.max.ms");

    /** @param foreign the records that were changed, aborted, or written to another partition */
    record Differences(long lost, long duplicated, long reordered, long foreign) {
        static final Differences NONE = new Differences(0, 0, 0, 0);
    }

    Differences compareWith(Shop shop) {
        long lost = 0;
        long duplicated = 0;
        long reordered = 0;
        long foreign = 0;
        for (TopicPartition partition : shop.partitions()) {
            Set<Content> found = new HashSet<>();
            long previous = 0;
            for (Content record : logs.get(partition).values()) {
                if (!found.add(record)) {
                    duplicated++;
                } else if (record.timestamp() < previous) {
                    reordered++;
                }
                previous = record.timestamp();
            }
            lost += Sets.difference(new HashSet<>(shop.required(partition)), found)
                    .size();
            foreign += Sets.difference(found, new HashSet<>(shop.written(partition)))
                    .size();
        }
        return new Differences(lost, duplicated, reordered, foreign);
    }

    long records() {
        return logs.values().stream().mapToLong(Map::size).sum();
    }

    /** Returns each topic's number of partitions and effective settings. */
    Map<String, String> settings() throws InterruptedException, ExecutionException {
        Map<String, String> settings = new TreeMap<>();
        List<String> names =
                logs.keySet().stream().map(TopicPartition::topic).distinct().toList();
        for (TopicDescription topic :
                admin.describeTopics(names).allTopicNames().get().values()) {
            settings.put(
                    topic.name() + " partitions",
                    Integer.toString(topic.partitions().size()));
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
            admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                    .filter(entry -> !(entry.isDefault() && OTHER_DEFAULTS.contains(entry.name())))
                    .forEach(entry -> settings.put(topic.name() + " " + entry.name(), entry.value()));
        }
        return settings;
    }

    Map<TopicPartition, OffsetAndMetadata> offsets(Group group) throws InterruptedException, ExecutionException {
        return admin.listConsumerGroupOffsets(group.id())
                .partitionsToOffsetAndMetadata()
                .get();
    }

    /** Returns the number of records that a group has yet to read, which unlike an offset is equal on both sides. */
    Map<TopicPartition, Integer> unread(Group group) throws InterruptedException, ExecutionException {
        Map<TopicPartition, Integer> unread = new HashMap<>();
        Map<TopicPartition, OffsetAndMetadata> offsets = offsets(group);
        offsets.forEach((partition, committed) -> unread.put(
                partition, logs.get(partition).tailMap(committed.offset()).size()));
        return unread;
    }
}
