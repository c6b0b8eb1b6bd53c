package io.mq.system.kafka.move;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.RateLimiter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The topics and producers that move, with a ledger of all that they have written. One thread writes at a time. */
final class Shop {

    static final String ORDERS = "shop.orders";
    static final String PRICES = "shop.prices";
    static final String ARCHIVE = "shop.archive";
    static final String TRANSACTIONAL_ID = "shop-payments";
    static final int PARTITIONS = 3;
    static final int BACKLOG = 30_000;

    private static final String CLICKS = "shop.clicks";
    private static final String DOCUMENTS = "shop.documents";
    private static final int RECORDS_PER_SECOND = Integer.getInteger("mq.move.rate", 1000);
    private static final int BURST = 200;
    private static final int LARGE_EVERY = 10_000;
    private static final Map<String, Object> PRODUCER = Map.of("compression.type", "lz4", "max.request.size", 4 << 20);

    private final Map<TopicPartition, List<Content>> ledger = new HashMap<>();
    private final List<String> busyTopics = new ArrayList<>();
    private final Random random = new Random(1);
    private final AtomicLong clock =
            new AtomicLong(Instant.now().minus(Duration.ofDays(2)).toEpochMilli());

    /** Creates the topics with their history. Deleted, aborted and compacted records make the offsets differ later. */
    void open(Site kafka, Admin admin) throws InterruptedException, ExecutionException {
        addBusyTopic(admin, ORDERS, Map.of());
        addBusyTopic(admin, CLICKS, Map.of("compression.type", "zstd", "retention.ms", "2592000000"));
        addBusyTopic(
                admin,
                PRICES,
                Map.of("cleanup.policy", "compact", "max.message.bytes", "10485760", "max.compaction.lag.ms", "20000"));
        create(admin, DOCUMENTS, Map.of("max.message.bytes", "1048588"));
        create(admin, ARCHIVE, Map.of("retention.ms", "-1", "segment.bytes", "10485760"));
        try (Producer<String, String> producer = kafka.producer(Map.of("transactional.id", TRANSACTIONAL_ID))) {
            producer.initTransactions();
            for (int i = 0; i < 20; i++) {
                producer.beginTransaction();
                send(producer, ARCHIVE, null, "paid " + i).get();
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(ARCHIVE, i % PARTITIONS, null, "aborted"))
                        .get();
                producer.abortTransaction();
            }
        }
        // This limit would refuse the copies of the records above.
        set(admin, ARCHIVE, "message.timestamp.before.max.ms", "3600000");
        try (Producer<String, String> producer = kafka.producer(PRODUCER)) {
            write(producer, BACKLOG);
        }
        TopicPartition trimmed = new TopicPartition(ORDERS, 0);
        admin.deleteRecords(Map.of(trimmed, RecordsToDelete.beforeOffset(100)))
                .all()
                .get();
        ledger.get(trimmed).subList(0, 100).clear();
    }

    void addBusyTopic(Admin admin, String topic, Map<String, String> settings)
            throws InterruptedException, ExecutionException {
        create(admin, topic, settings);
        busyTopics.add(topic);
    }

    private static void create(Admin admin, String topic, Map<String, String> settings)
            throws InterruptedException, ExecutionException {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1).configs(settings)))
                .all()
                .get();
    }

    static void set(Admin admin, String topic, String name, String value)
            throws InterruptedException, ExecutionException {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    /** Writes at a steady rate. When this returns, everything in the ledger is acknowledged. */
    void produce(Site site, BooleanSupplier isStopped) throws InterruptedException, ExecutionException {
        RateLimiter rate = RateLimiter.create(RECORDS_PER_SECOND);
        try (Producer<String, String> producer = site.producer(PRODUCER)) {
            while (!isStopped.getAsBoolean()) {
                rate.acquire(BURST);
                write(producer, BURST);
            }
        }
    }

    private void write(Producer<String, String> producer, int count) throws InterruptedException, ExecutionException {
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            // Keys go out of use, so that no later record hides a lost tombstone.
            String key = "key-" + (now() / 100 + random.nextInt(20));
            String value = random.nextInt(10) == 0 ? null : (random.nextLong() + " ").repeat(random.nextInt(20));
            sent.add(
                    now() % LARGE_EVERY == 0
                            ? send(producer, DOCUMENTS, key, "two megabytes of text".repeat(100_000))
                            : send(producer, busyTopics.get(random.nextInt(busyTopics.size())), key, value));
        }
        for (Future<?> each : sent) {
            each.get();
        }
    }

    private Future<?> send(Producer<String, String> producer, String topic, String key, String value) {
        long timestamp = clock.getAndIncrement();
        int partition = Math.floorMod(key == null ? timestamp : key.hashCode(), PARTITIONS);
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, timestamp, key, value);
        record.headers()
                .add("trace", Longs.toByteArray(random.nextLong()))
                .add("flag", null)
                .add("trace", new byte[0]);
        if (topic.equals(DOCUMENTS)) {
            record.headers().add("stack-trace", new byte[100_000]);
        }
        ledger.computeIfAbsent(new TopicPartition(topic, partition), any -> new ArrayList<>())
                .add(Content.of(timestamp, key, value, record.headers()));
        return producer.send(record);
    }

    /** Returns the timestamp of the next record. It rises by one with each record. */
    long now() {
        return clock.get();
    }

    Set<TopicPartition> partitions() {
        return ledger.keySet();
    }

    List<Content> written(TopicPartition partition) {
        return ledger.get(partition);
    }

    /** Returns the records that compaction may not have removed. No run is long enough for tombstones to go. */
    Collection<Content> required(TopicPartition partition) {
        return partition.topic().equals(PRICES)
                ? written(partition).stream()
                        .collect(Collectors.toMap(Content::key, each -> each, (older, newer) -> newer))
                        .values()
                : written(partition);
    }
}
