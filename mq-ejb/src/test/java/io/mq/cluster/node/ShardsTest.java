package io.mq.cluster.node;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.Broker;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.publish.BatchPublisher.Start;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.broker.transaction.PreparedTransactions;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.message.Due;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.maintenance.PurgeOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests three complete brokers with three shards. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardsTest {

    private static final Duration SOON = LocalCluster.SOON;
    private static final int PARTITIONS = 6;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    private static volatile boolean areDisksLow;

    @BeforeAll
    static void startNodes() {
        cluster = LocalCluster.withShards(3, "n1", "n2", "n3");
        NODES.forEach(ShardsTest::start);
    }

    @BeforeEach
    void awaitBalancedLeaders() {
        await().atMost(SOON).until(() -> leaders().size() == 3);
    }

    @AfterAll
    static void stopNodes() throws IOException {
        cluster.close();
    }

    private static void start(String nodeId) {
        cluster.start(nodeId, directory.resolve(nodeId), new ForwardingDisk(new NioDisk()) {
            @Override
            public long usableBytes(Path path) throws IOException {
                return areDisksLow ? 0 : super.usableBytes(path);
            }
        });
    }

    private static Broker broker(String nodeId) {
        return cluster.node(nodeId).broker();
    }

    /** Returns the nodes that lead at least one shard. */
    private static Set<String> leaders() {
        return cluster.describe().shards().stream()
                .flatMap(shard -> shard.leader().stream())
                .collect(Collectors.toSet());
    }

    private static String leaderOf(int shard) {
        return cluster.leaderId(shard);
    }

    private static void create(String nodeId, String topic) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .until(() -> broker(nodeId)
                                .topics()
                                .create(topic, PARTITIONS, TopicConfig.DEFAULTS)
                                .join()
                        != null);
    }

    private static Record record(String text) {
        return new Record(Optional.empty(), ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), List.of());
    }

    private static CompletableFuture<Published> publish(String nodeId, String topic, int partition, String text) {
        return broker(nodeId)
                .publisher()
                .publish(new PublishRequest(topic, OptionalInt.of(partition), record(text), false, Optional.empty()));
    }

    private static List<String> payloads(String nodeId, String topic, int partition) {
        Fetched fetched = broker(nodeId)
                .reader()
                .fetch(topic, partition, 0, 1000, 1 << 20, Duration.ZERO)
                .join();
        return fetched.messages().stream()
                .map(message -> StandardCharsets.UTF_8
                        .decode(message.record().payload().duplicate())
                        .toString())
                .toList();
    }

    @Test
    void everyNodePublishesToEveryPartitionAndReadsAllAcknowledgedMessages() {
        create("n1", "orders");
        for (String nodeId : NODES) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(publish(nodeId, "orders", partition, nodeId)).succeedsWithin(SOON);
            }
        }
        for (String nodeId : NODES) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(payloads(nodeId, "orders", partition)).containsExactlyElementsOf(NODES);
            }
        }
        assertThat(leaders()).containsExactlyInAnyOrderElementsOf(NODES);
    }

    @Test
    void transactionAcrossShardsIsRepeatedAndDecidedThroughOtherNodes() {
        create("n1", "ledger");
        var offset = new TransactionRequest.Offset(
                "ledger", "auditors", 1, 0, OptionalLong.empty(), OptionalLong.empty(), "");
        TransactionRequest plain = toEveryPartition("ledger", 1, "plain", List.of(offset));

        assertThat(broker("n2").transactions().transact("", plain).join().stored())
                .hasSize(PARTITIONS);
        assertThat(broker("n3").transactions().transact("", plain).join().isDuplicate())
                .isTrue();
        broker("n1")
                .transactions()
                .prepare("", "x", toEveryPartition("ledger", 2, "xa", List.of()))
                .join();
        assertThat(broker("n2")
                        .transactions()
                        .prepared()
                        .list(owner -> true, topic -> true)
                        .join())
                .singleElement()
                .satisfies(listed -> assertThat(listed.messages()).isEqualTo(PARTITIONS));
        broker("n3")
                .transactions()
                .prepared()
                .decide(
                        "x",
                        true,
                        false,
                        scope -> assertThat(scope.isComplete()).isTrue())
                .join();

        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(payloads("n1", "ledger", partition)).containsExactly("plain", "xa");
        }
    }

    /** Runs last, because leaders may still be moving after the disks have recovered. */
    @Test
    @Order(Integer.MAX_VALUE)
    void preparedTransactionIsRecoveredAndCommittedWhileAllDisksAreLow() {
        create("n1", "promised");
        broker("n1")
                .transactions()
                .prepare("bob", "y", toEveryPartition("promised", 1, "xa", List.of()))
                .join();
        PreparedTransactions prepared = broker("n2").transactions().prepared();

        setDisksLow(true);
        try {
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange(Reason.DISK_FULL))
                    .until(() ->
                            prepared.list("bob"::equals, topic -> true).join().size() == 1);
            // Leaders may move until every node has noticed its low disk, so repeat the decision.
            await().atMost(SOON)
                    .ignoreExceptionsMatching(laggingRead(Reason.DISK_FULL))
                    .until(() -> {
                        var _ = prepared.decide("y", true, false, owner -> {});
                        return IntStream.range(0, PARTITIONS)
                                .allMatch(partition ->
                                        payloads("n3", "promised", partition).equals(List.of("xa")));
                    });
        } finally {
            setDisksLow(false);
        }
    }

    private static void setDisksLow(boolean areLow) {
        areDisksLow = areLow;
        await().atMost(SOON)
                .until(() ->
                        NODES.stream().allMatch(node -> broker(node).status().isDiskFull() == areLow));
        if (!areLow) {
            // Nodes learn of each other's disks by polling, and a response may still be on its way.
            await().atMost(SOON)
                    .during(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(NODES)
                            .flatMap(node -> broker(node).status().health().problems())
                            .noneMatch(problem -> problem.contains("is full")));
        }
    }

    private static TransactionRequest toEveryPartition(
            String topic, long sequence, String text, List<TransactionRequest.Offset> offsets) {
        var publishes = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TransactionRequest.Publish(
                        topic, OptionalInt.of(partition), List.of(record(text)), Optional.empty(), Due.NOW))
                .toList();
        return new TransactionRequest(Optional.of(new RequestId(1, sequence)), publishes, List.of(), offsets);
    }

    @Test
    void publishesFromOneNodeStayInOrder() {
        create("n2", "lines");
        // Open the producer first, as every publish stream does.
        broker("n1").batchPublisher().start(ProducerOpenRequest.of("lines", 0)).join();
        List<CompletableFuture<Published>> sent = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            texts.add("message " + i);
            for (int partition = 0; partition < 3; partition++) {
                sent.add(publish("n1", "lines", partition, "message " + i));
            }
        }
        sent.forEach(each -> assertThat(each).succeedsWithin(SOON));
        for (int partition = 0; partition < 3; partition++) {
            assertThat(payloads("n3", "lines", partition)).containsExactlyElementsOf(texts);
        }
    }

    @Test
    void acknowledgedTopicChangesAreVisibleOnAllNodes() {
        for (int i = 0; i < 20; i++) {
            String topic = "topic-" + i;
            create(NODES.get(i % 3), topic);
            assertThat(publish(NODES.get((i + 1) % 3), topic, i % PARTITIONS, "x"))
                    .succeedsWithin(SOON);
        }
        assertThat(broker("n3").topics().alter("topic-0", 9, TopicConfig.DEFAULTS))
                .succeedsWithin(SOON);
        assertThat(broker("n1").caughtUp()).succeedsWithin(SOON);
        TopicDescription altered = broker("n1").topics().describe("topic-0");
        assertThat(altered.partitions()).hasSize(9);
        assertThat(publish("n1", "topic-0", 8, "x")).succeedsWithin(SOON);
        assertThat(broker("n2").topics().delete("topic-0")).succeedsWithin(SOON);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(NODES)
                        .allSatisfy(nodeId -> assertThat(directory
                                        .resolve(nodeId)
                                        .resolve("shards/1/topics")
                                        .toFile()
                                        .list((parent, name) -> name.startsWith("topic-0-")))
                                .isEmpty()));
    }

    @Test
    void idempotentProducersHaveOneEpochInAllShards() {
        create("n1", "numbered");
        Start first = broker("n1")
                .batchPublisher()
                .start(ProducerOpenRequest.of("numbered", 7))
                .join();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(publishIdempotent("n2", partition, first.producer().epoch(), 0)
                            .join()
                            .isDuplicate())
                    .isFalse();
            assertThat(publishIdempotent("n3", partition, first.producer().epoch(), 0)
                            .join()
                            .isDuplicate())
                    .isTrue();
        }
        Start second = broker("n3")
                .batchPublisher()
                .start(ProducerOpenRequest.of("numbered", 7))
                .join();
        assertThat(second.producer().epoch()).isGreaterThan(first.producer().epoch());
        assertThat(second.producer().nextSequences())
                .hasSize(PARTITIONS)
                .allSatisfy((partition, next) -> assertThat(next).isEqualTo(1));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(publishIdempotent("n1", partition, first.producer().epoch(), 1))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            BrokerException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(Reason.PRODUCER_FENCED));
        }
    }

    private static CompletableFuture<Published> publishIdempotent(
            String nodeId, int partition, int epoch, int sequence) {
        RecordBatch batch = RecordBatch.of(List.of(record("numbered")));
        batch.stampProducer(7, epoch, sequence);
        return broker(nodeId).batchPublisher().publish("numbered", OptionalInt.of(partition), batch, Optional.empty());
    }

    @Test
    void purgeReachesAllShardsAndFreesTheDiskOfEveryReplica() {
        create("n1", "purged");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            publish("n1", "purged", partition, "one").join();
        }

        assertThat(broker("n2")
                        .queues()
                        .purges()
                        .trim(
                                "purged",
                                OptionalInt.empty(),
                                StartPosition.LATEST,
                                new PurgeOptions(false, Optional.empty())))
                .succeedsWithin(SOON)
                .satisfies(purged -> assertThat(purged.messages()).isEqualTo(PARTITIONS));

        for (String node : NODES) {
            assertThat(broker(node).caughtUp()).succeedsWithin(SOON);
            assertThat(broker(node).topics().describe("purged").messages()).isZero();
            await().atMost(SOON)
                    .until(() -> broker(node).topics().describe("purged").bytes() == 0);
        }
    }

    @Test
    void groupCommitsOffsetsAndSeeksAcrossAllShards() {
        create("n1", "grouped");
        String groupCoordinator = leaderOf(0);
        // Wait until the group coordinator knows the topic. In production, topics are created on that node, but this
        // test has created the topic directly on n1.
        assertThat(broker(groupCoordinator).caughtUp()).succeedsWithin(SOON);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            publish("n1", "grouped", partition, "one").join();
            assertThat(broker(groupCoordinator).groups().commit("g", "grouped", partition, 1, ""))
                    .succeedsWithin(SOON);
        }
        assertThat(broker(groupCoordinator).groups().describe("g").partitions())
                .hasSize(PARTITIONS)
                .allSatisfy(each -> assertThat(each.committed()).hasValue(1));
        assertThat(broker(groupCoordinator)
                        .groups()
                        .seek(new SeekRequest("g", "grouped", OptionalInt.empty(), StartPosition.EARLIEST, false)))
                .succeedsWithin(SOON)
                .satisfies(sought -> assertThat(sought).hasSize(PARTITIONS));
        assertThat(broker(groupCoordinator).groups().delete("g"))
                .succeedsWithin(SOON)
                .isEqualTo(true);
    }

    @Test
    void leadershipFailsOverAndIsRebalancedWhenNodeReturns() throws IOException {
        create("n1", "taken-over");
        handOver("n2");
        cluster.stop("n2");
        await().atMost(SOON)
                .until(() -> leaders().stream().noneMatch("n2"::equals)
                        && cluster.describe().shards().stream()
                                .allMatch(shard -> shard.leader().isPresent()));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int to = partition;
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(() -> publish("n3", "taken-over", to, "without n2").join() != null);
        }
        start("n2");
        await().atMost(SOON).until(() -> leaders().size() == 3);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(publish("n2", "taken-over", partition, "with n2")).succeedsWithin(SOON);
            assertThat(payloads("n2", "taken-over", partition))
                    .endsWith("with n2")
                    .contains("without n2");
        }
    }

    /** A stopping node must name its successors to its clients, and the coordinator must not move shards back to it. */
    private static void handOver(String nodeId) {
        broker(nodeId).status().announceShutdown();
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
            assertThat(broker(nodeId).leaderships())
                    .allMatch(shard -> shard.otherLeader().isPresent());
            assertThat(cluster.describe().nodes())
                    .filteredOn(ClusterDescription.Node::isDraining)
                    .hasSize(1);
        });
    }
}
