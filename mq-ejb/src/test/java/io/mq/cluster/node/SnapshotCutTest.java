package io.mq.cluster.node;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.broker.Broker;
import io.mq.core.broker.backup.SnapshotJobs;
import io.mq.core.broker.backup.Snapshots;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.config.Configuration;
import io.mq.core.error.BrokerException;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.Journal;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.StoreConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes snapshots of three shards while clients write causally dependent messages to them, and nodes restart. */
@Tag("slow")
class SnapshotCutTest {

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int SHARDS = 3;
    private static final int CHAINS = 6;

    @TempDir
    private Path root;

    private final Map<String, Broker> brokers = new ConcurrentHashMap<>();
    private volatile boolean isDone;

    /** When each message was submitted and acknowledged, on a logical clock. */
    private record Write(int partition, long offset, long submitted, long acknowledged) {}

    private final AtomicLong clock = new AtomicLong();
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    @Test
    void noSnapshotHasAMessageWithoutThoseThatWereAcknowledgedBeforeItWasSent() throws Exception {
        Path store = Files.createDirectory(root.resolve("store"));
        Map<SnapshotId, Long> startTimes = new HashMap<>();
        List<Thread> writers = IntStream.range(0, CHAINS)
                .mapToObj(seed -> new Thread(() -> write(NODES.get(seed % NODES.size()), new Random(seed))))
                .toList();
        try (LocalCluster cluster = LocalCluster.withShards(SHARDS, NODES.toArray(String[]::new))) {
            cluster.set("mq.store.url", store.toString());
            NODES.forEach(node -> start(cluster, node));
            snapshot(cluster);
            await().atMost(LocalCluster.SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .untilAsserted(() -> cluster.leader()
                            .broker()
                            .topics()
                            .create("t", SHARDS, TopicConfig.DEFAULTS)
                            .join());
            writers.forEach(Thread::start);
            for (int round = 1; round <= 8 * Integer.getInteger("mq.test.scale", 1); round++) {
                long started = clock.incrementAndGet();
                startTimes.put(snapshot(cluster), started);
                if (round % 5 == 0) {
                    String leader = cluster.leaderId(0);
                    cluster.stop(leader);
                    start(cluster, leader);
                }
            }
        } finally {
            isDone = true;
        }
        for (Thread writer : writers) {
            writer.join();
        }
        assertThat(writes).hasSizeGreaterThan(CHAINS);
        Map<String, String> settings = Map.of("mq.store.url", store.toString());
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        SnapshotRepository repository = new SnapshotRepository(
                StoreConfig.from(configuration).open(new NioDisk()).orElseThrow());
        for (var snapshot : startTimes.entrySet()) {
            assertConsistent(repository.read(snapshot.getKey()), snapshot.getValue());
        }
    }

    private void assertConsistent(Manifest manifest, long started) {
        long[] ends = new long[SHARDS];
        manifest.shards().stream()
                .flatMap(shard -> shard.segments().stream())
                .forEach(segment -> ends[Integer.parseInt(segment.path().split("/")[1])] = segment.endOffset());
        long lastSaved = writes.stream()
                .filter(write -> write.offset < ends[write.partition])
                .mapToLong(Write::submitted)
                .reduce(started, Math::max);
        assertThat(writes)
                .filteredOn(write -> write.offset >= ends[write.partition] && write.acknowledged < lastSaved)
                .as("messages missing from %s", manifest.id())
                .isEmpty();
    }

    private void start(LocalCluster cluster, String node) {
        cluster.start(node, root.resolve(node));
        brokers.put(node, cluster.node(node).broker());
    }

    private void write(String node, Random random) {
        while (!isDone) {
            int partition = random.nextInt(SHARDS);
            long submitted = clock.incrementAndGet();
            try {
                Published published = brokers.get(node)
                        .publisher()
                        .publish(new PublishRequest(
                                "t", OptionalInt.of(partition), ShardDataFixture.record("m"), false, Optional.empty()))
                        .join();
                writes.add(new Write(partition, published.offset(), submitted, clock.incrementAndGet()));
            } catch (CompletionException | BrokerException e) {
                // The node is restarting, or the shard is changing its leader.
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    /** Slows one replica down, so that its cut command is committed well after the others. */
    private static void delay(Journal journal, AtomicBoolean isRunning) {
        if (isRunning.get()) {
            var _ = journal.view(position -> new CompletableFuture<>()
                            .completeOnTimeout(position, 150, TimeUnit.MILLISECONDS)
                            .join())
                    .thenRun(() -> delay(journal, isRunning));
        }
    }

    private static SnapshotId snapshot(LocalCluster cluster) {
        return await().atMost(LocalCluster.SOON)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(clusterChange())
                .until(
                        () -> {
                            LocalCluster.Node leader = cluster.leader();
                            Snapshots snapshots = leader.broker().snapshots();
                            AtomicBoolean isRunning = new AtomicBoolean(true);
                            delay(leader.clusterNode().data(1).journal(), isRunning);
                            try {
                                return SnapshotJobs.finished(snapshots, snapshots.create(false));
                            } finally {
                                isRunning.set(false);
                            }
                        },
                        job -> job.error().isEmpty())
                .snapshot()
                .orElseThrow();
    }
}
