package io.mq.core.broker;

import io.mq.batch.Record;
import io.mq.batch.Records;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.config.Configuration;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoreConfig;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** A complete, restartable broker with small files and short maintenance intervals. */
public final class BrokerFixture implements AutoCloseable {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /**
     * The heap size from which the broker computes its memory limits. It is fixed, so that tests behave the same on
     * every machine.
     */
    private static final long HEAP_BYTES = 1 << 30;

    private final Path root;
    private final Disk disk;
    private final Map<String, String> settings = new HashMap<>();
    private final AtomicReference<Instant> now = new AtomicReference<>(START);
    private final AtomicLong starts = new AtomicLong();
    private final AtomicLong passedNanos = new AtomicLong();
    private volatile long nanosPerReading;
    private volatile LongSupplier nanoTime = System::nanoTime;
    private BrokerListener listener = BrokerListener.NONE;
    private Leadership leadership = Leadership.ALONE;
    private InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private StoreConfig objectStore = StoreConfig.NONE;
    private Broker broker;

    public BrokerFixture(Path root) {
        this(root, new NioDisk());
    }

    public BrokerFixture(Path root, Disk disk) {
        this.root = root;
        this.disk = disk;
        set("mq.data-dir", root.toString());
        set("mq.journal.file-bytes", "1MiB");
        set("mq.limits.message-bytes-max", "256KiB");
        set("mq.storage.segment-bytes", "64KiB");
        set("mq.storage.free-bytes-min", "0");
    }

    /** Changes a setting. The change takes effect at the next start. */
    public BrokerFixture set(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Sets the leadership that the broker uses from its next start. */
    public BrokerFixture ledBy(Leadership newLeadership) {
        leadership = newLeadership;
        return this;
    }

    /** Sets the listener that the broker uses from its next start. */
    public BrokerFixture withListener(BrokerListener newListener) {
        listener = newListener;
        return this;
    }

    /** Sets the object store that the broker uses from its next start. */
    public BrokerFixture withObjectStore(ObjectStore newStore) {
        objectStore = StoreConfig.of(newStore);
        return this;
    }

    public BrokerFixture withoutObjectStore() {
        objectStore = StoreConfig.NONE;
        return this;
    }

    /** Changes the seed from which later starts derive their random numbers. */
    public BrokerFixture withSeed(long seed) {
        starts.set(seed);
        return this;
    }

    public BrokerConfig config() {
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        return BrokerConfig.from(
                configuration, HEAP_BYTES, objectStore.isConfigured() ? objectStore : StoreConfig.from(configuration));
    }

    public Broker start() {
        store = new InMemoryCheckpointStore(store.load());
        broker = Broker.open(
                config(),
                new BrokerPlatform(
                        disk,
                        now::get,
                        () -> nanoTime.getAsLong() + passedNanos.addAndGet(nanosPerReading),
                        new Random(starts.incrementAndGet()),
                        () -> "test-node",
                        listener,
                        leadership),
                directory -> store);
        return broker;
    }

    public Broker broker() {
        return broker;
    }

    /** Replaces the checkpoint that the next start loads. */
    void replace(StateImage checkpoint) {
        store = new InMemoryCheckpointStore(checkpoint);
    }

    /** Restarts with a changed checkpoint, as after a restore or recovery. */
    public Broker restartWith(UnaryOperator<StateImage> change) throws IOException {
        close();
        replace(change.apply(store.load()));
        return start();
    }

    /** Restarts as if an older release had written the checkpoint. */
    public Broker restartAtLevel(long level) throws IOException {
        return restartWith(saved -> {
            Map<StateTable<?, ?>, Map<?, ?>> tables = new HashMap<>(saved.tables());
            tables.put(FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, level));
            return new StateImage(saved.applied(), saved.nextTopicId(), tables);
        });
    }

    public InMemoryCheckpointStore store() {
        return store;
    }

    public Path root() {
        return root;
    }

    public void passTime(Duration time) {
        now.updateAndGet(instant -> instant.plus(time));
    }

    public void passNanoTime(Duration time) {
        passedNanos.addAndGet(time.toNanos());
    }

    /** Advances the monotonic clock whenever it is read, so that work reaches its time limits. */
    public void passNanoTimeOnEachReading(Duration time) {
        nanosPerReading = time.toNanos();
    }

    /** Stops the monotonic clock, so that a slow machine cannot change a result. */
    public void freezeNanoTime() {
        long frozen = System.nanoTime();
        nanoTime = () -> frozen;
    }

    public void create(String topic, int partitions) {
        broker.topics().create(topic, partitions, TopicConfig.DEFAULTS).join();
    }

    /**
     * Deletes a topic without first copying the messages that queue groups still need, as version 0.3.0 did. The
     * copying stays disabled for all deletions until the broker restarts.
     */
    public void deleteWithoutPreparation(String topic) {
        broker.topics().beforeDeletion(any -> CompletableFuture.completedFuture(null));
        broker.topics().delete(topic).join();
    }

    public static PublishRequest request(String topic, Record record) {
        return new PublishRequest(topic, OptionalInt.empty(), record, false, Optional.of(Durability.FSYNCED));
    }

    public Published publish(String topic, String payload) {
        return broker.publisher()
                .publish(request(topic, Records.record(payload)))
                .join();
    }

    public Published publish(String topic, int partition, String payload) {
        return broker.publisher()
                .publish(new PublishRequest(
                        topic,
                        OptionalInt.of(partition),
                        Records.record(payload),
                        false,
                        Optional.of(Durability.FSYNCED)))
                .join();
    }

    public List<String> fetch(String topic, int partition, long offset) {
        return payloads(broker.reader()
                .fetch(topic, partition, offset, 10_000, 100 << 20, Duration.ZERO)
                .join());
    }

    static List<String> payloads(Fetched fetched) {
        return fetched.messages().stream()
                .map(message -> StandardCharsets.UTF_8
                        .decode(message.record().payload())
                        .toString())
                .toList();
    }

    public Subscription join(String group, String consumerId, String topic, Subscriber subscriber) {
        return join(group, consumerId, topic, StartPosition.EARLIEST, subscriber);
    }

    Subscription join(String group, String consumerId, String topic, StartPosition start, Subscriber subscriber) {
        return broker.consumers()
                .subscribe(
                        new SubscribeRequest(topic, group, consumerId, "test", OptionalInt.empty(), start), subscriber);
    }

    /** Shuts the broker down cleanly and starts it again. */
    public Broker restart() throws IOException {
        broker.close();
        return start();
    }

    /** Gives most of the heap to queues, which leaves the other memory shares their minimum. */
    public BrokerFixture withSmallestShares() {
        return set("mq.queues.state-bytes-max", "600MiB");
    }

    @Override
    public void close() throws IOException {
        if (broker != null) {
            broker.close();
        }
    }
}
