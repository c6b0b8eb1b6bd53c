package io.mq.system.kafka.move;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.RateLimiter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A consumer group with one member, which remembers what it has processed on either side. */
final class Group {

    private final String id;
    private final String protocol;
    private final Pattern topics;
    private final Multiset<Long> processed = ConcurrentHashMultiset.create();

    private volatile long timestampLimit = Long.MAX_VALUE;

    Group(String id, String protocol, String topics) {
        this.id = id;
        this.protocol = protocol;
        this.topics = Pattern.compile(topics);
    }

    String id() {
        return id;
    }

    /** Makes the group lag: it neither processes nor commits the records from this timestamp on. */
    void stopAt(long timestamp) {
        timestampLimit = timestamp;
    }

    void consume(Site site, BooleanSupplier isStopped) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        try (Consumer<String, String> consumer =
                site.consumer(Map.of("group.id", id, "group.protocol", protocol, "fetch.min.bytes", 1 << 20))) {
            consumer.subscribe(topics);
            RateLimiter commits = RateLimiter.create(1);
            while (!isStopped.getAsBoolean()) {
                for (ConsumerRecord<String, String> record : consumer.poll(Site.POLL)) {
                    if (record.timestamp() < timestampLimit) {
                        processed.add(record.timestamp());
                        positions.put(
                                new TopicPartition(record.topic(), record.partition()),
                                new OffsetAndMetadata(record.offset() + 1));
                    }
                }
                if (commits.tryAcquire()) {
                    consumer.commitAsync(Map.copyOf(positions), null);
                }
            }
            consumer.commitSync(positions);
        }
    }

    long unprocessed(Shop shop) {
        return shop.partitions().stream()
                .filter(partition -> topics.matcher(partition.topic()).matches())
                .flatMap(partition -> shop.required(partition).stream())
                .filter(record -> record.timestamp() < timestampLimit && !processed.contains(record.timestamp()))
                .count();
    }

    int repeated() {
        return processed.size() - processed.elementSet().size();
    }
}
