package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.reason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.access.AccessEntry;
import io.mq.core.broker.Broker;
import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.client.ClientListing;
import io.mq.core.broker.client.Clients;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Replica;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.KafkaDirectory;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.overview.Attention;
import io.mq.core.overview.Concern;
import io.mq.core.overview.GroupSample;
import io.mq.core.overview.Sample;
import io.mq.core.overview.Sampler;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the cluster description and the operator commands on three complete brokers. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ClusterOperationsTest {

    private static final Path METRICS_PAGE = Path.of("..", "docs", "reference", "metrics.md");

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void startThree() throws IOException {
        cluster = LocalCluster.of("n1", "n2", "n3");
        for (String nodeId : List.of("n1", "n2", "n3")) {
            cluster.start(nodeId, directory.resolve(nodeId));
        }
        awaitRoles(Role.LEADER, Role.FOLLOWER, Role.FOLLOWER);
        // A voter is given a shard only once it is ready.
        for (String nodeId : List.of("n1", "n2", "n3")) {
            await().atMost(SOON).until(cluster.node(nodeId).clusterNode()::isReady);
            assertThat(cluster.node(nodeId).clusterNode().isMember()).isTrue();
        }
    }

    @AfterEach
    void stopAll() throws IOException {
        cluster.close();
    }

    private ClusterOperations at(String nodeId) {
        return cluster.node(nodeId).broker().cluster();
    }

    private static ClusterDescription done(CompletableFuture<ClusterDescription> operation) {
        assertThat(operation).succeedsWithin(SOON);
        return operation.join();
    }

    /** Retries a leadership transfer, because on a busy machine it can time out, or find its target not ready yet. */
    private static ClusterDescription doneWithTransfer(Supplier<CompletableFuture<ClusterDescription>> operation) {
        return await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(3))
                .ignoreExceptionsMatching(
                        reason(Reason.NODE_NOT_READY, Reason.OUTCOME_UNKNOWN, Reason.MAJORITY_AT_RISK))
                .until(() -> operation.get().join(), Objects::nonNull);
    }

    private static BrokerException refusal(CompletableFuture<ClusterDescription> operation) {
        return (BrokerException) assertThat(operation)
                .failsWithin(SOON)
                .withThrowableThat()
                .actual()
                .getCause();
    }

    private void awaitRoles(Role... roles) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .untilAsserted(() -> assertThat(cluster.describe().shards())
                        .flatExtracting(ClusterDescription.Shard::replicas)
                        .extracting(Replica::role)
                        .containsExactlyInAnyOrder(roles));
    }

    private String leader() {
        return cluster.leaderId(0);
    }

    private static String leader(ClusterDescription description) {
        return description.shards().get(0).leader().orElseThrow();
    }

    private String follower() {
        return cluster.describe().shards().get(0).replicas().stream()
                .filter(replica -> replica.role() == Role.FOLLOWER)
                .map(Replica::nodeId)
                .findFirst()
                .orElseThrow();
    }

    private static List<String> replicas(ClusterDescription description) {
        return description.shards().get(0).replicas().stream()
                .map(Replica::nodeId)
                .toList();
    }

    private void awaitRemoved(String nodeId) {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(cluster.node(nodeId).clusterNode().problems())
                                .singleElement()
                                .asString()
                                .contains("was removed"));
    }

    @Test
    void followerForwardsALargeAccessEntry() {
        Broker broker = cluster.node(follower()).broker();
        await().atMost(SOON).until(() -> broker.status().featureLevel() == FeatureLevels.NEWEST);
        AccessEntry.Key key = new AccessEntry.Key(AccessEntry.Type.USER, "alice");
        AccessEntry entry = new AccessEntry(key, Map.of("padding", "x".repeat(32_000)));

        await().atMost(SOON).untilAsserted(() -> {
            CompletableFuture<Boolean> put = broker.accessEntries().put(entry, Expected.ANYTHING);
            assertThat(put).succeedsWithin(SOON);
        });
    }

    @Test
    void drainedNodeLeadsNothingUntilItIsResumed() {
        String leader = leader();
        ClusterDescription drained = doneWithTransfer(() -> at(leader).drain(leader));
        assertThat(leader(drained)).isNotEqualTo(leader);
        assertThat(drained.nodes())
                .filteredOn(ClusterDescription.Node::isDraining)
                .extracting(ClusterDescription.Node::nodeId)
                .containsExactly(leader);
        String next = leader(drained);
        assertThat(refusal(at(next).transfer("0", leader)).reason()).isEqualTo(Reason.NODE_NOT_READY);
        assertThat(done(at(next).resume(leader)).nodes()).noneMatch(ClusterDescription.Node::isDraining);
        assertThat(leader(doneWithTransfer(() -> at(next).transfer("0", leader))))
                .isEqualTo(leader);
        cluster.publish("after");
    }

    @Test
    void rejectsDrainingLastEligibleNode() {
        doneWithTransfer(() -> at("n1").drain("n1"));
        doneWithTransfer(() -> at("n1").drain("n2"));

        assertThat(refusal(at("n1").drain("n3")))
                .satisfies(e -> assertThat(e.reason()).isEqualTo(Reason.NODE_NOT_READY))
                .hasMessageContaining("resume one of them first");

        assertThat(leader()).isEqualTo("n3");
        cluster.publish("after");
    }

    @Test
    void removedNodeCanRejoinOnlyWithEmptyDataDirectory() throws IOException {
        cluster.publish("before");
        String removed = leader();
        String asked = follower();
        assertThat(replicas(doneWithTransfer(() -> at(asked).remove(removed))))
                .hasSize(2)
                .doesNotContain(removed);
        awaitRemoved(removed);
        cluster.stop(removed);
        cluster.start(removed, directory.resolve(removed));
        awaitRemoved(removed);
        cluster.stop(removed);
        cluster.start(removed, directory.resolve("anew"));
        awaitRoles(Role.LEADER, Role.FOLLOWER, Role.FOLLOWER);
        cluster.publish("after");
    }

    @Test
    void nodeRemovedWhileStoppedDetectsItsRemoval() throws IOException {
        String leader = leader();
        String removed = follower();
        cluster.stop(removed);
        awaitRoles(Role.LEADER, Role.FOLLOWER, Role.ABSENT);
        done(at(leader).remove(removed));
        awaitRoles(Role.LEADER, Role.FOLLOWER);
        cluster.start(removed, directory.resolve(removed));
        awaitRemoved(removed);
        cluster.publish("after");
    }

    @Test
    void rejectsOperationsThatRiskMajorityOrHaveInvalidTarget() throws IOException {
        String leader = leader();
        String lost = follower();
        cluster.stop(lost);
        awaitRoles(Role.LEADER, Role.FOLLOWER, Role.ABSENT);
        String other = follower();
        assertThat(refusal(at(leader).remove(other)))
                .satisfies(e -> assertThat(e.reason()).isEqualTo(Reason.MAJORITY_AT_RISK))
                .hasMessageContaining("it needs 2 other voters");
        assertThat(refusal(at(leader).drain(leader)).reason()).isEqualTo(Reason.MAJORITY_AT_RISK);
        assertThat(refusal(at(leader).drain(lost)).reason()).isEqualTo(Reason.NODE_NOT_READY);
        assertThat(refusal(at(other).drain("n9")).reason()).isEqualTo(Reason.NODE_NOT_FOUND);
        assertThat(refusal(at(other).remove("n9")).reason()).isEqualTo(Reason.NODE_NOT_FOUND);
        assertThat(refusal(at(other).transfer("7", other)).reason()).isEqualTo(Reason.SHARD_NOT_FOUND);
        assertThat(refusal(at(other).transfer("00", other)).reason()).isEqualTo(Reason.SHARD_NOT_FOUND);
        assertThat(refusal(at(other).transfer("orders", other)).reason()).isEqualTo(Reason.SHARD_NOT_FOUND);
        cluster.publish("after");
    }

    /**
     * A follower loses the leader from its JGroups view, but still receives its Raft traffic. The follower must keep
     * using that leader, and no election may start.
     */
    @Test
    void leaderOutsideTheViewIsStillUsedWhileItSendsHeartbeats() {
        for (String nodeId : List.of("n1", "n2", "n3")) {
            cluster.node(nodeId)
                    .clusterNode()
                    .kafkaDirectory()
                    .advertise(Optional.of(new HostAndPort("127.0.0.1", 9092)));
        }
        // On a busy machine, the leader can also change for other reasons.
        await().atMost(SOON).pollInSameThread().untilAsserted(this::assertHiddenLeaderIsStillUsed);
    }

    private void assertHiddenLeaderIsStillUsed() throws IOException {
        cluster.revealAll();
        String leader = leader();
        // Do not choose n1. It is the cluster coordinator, and must keep seeing all nodes.
        String follower = leader.equals("n3") ? "n2" : "n3";
        ClusterNode clusterNode = cluster.node(follower).clusterNode();
        long term = shardAt(follower).term();
        await().during(Duration.ofSeconds(1))
                .atMost(SOON)
                .until(() -> clusterNode.statistics().presentNodes() == 3
                        && clusterNode.kafkaDirectory().others().size() == 2);

        cluster.hide(leader, follower);
        await().during(Duration.ofSeconds(2))
                .atMost(SOON)
                .until(() -> clusterNode.statistics().presentNodes() == 2);

        assertThat(clusterNode.leadership(0).otherLeader().map(other -> other.nodeId()))
                .contains(leader);
        assertThat(shardAt(follower).term()).isEqualTo(term);
        assertThat(clusterNode.kafkaDirectory().others())
                .extracting(KafkaDirectory.Listener::nodeId)
                .contains(leader);
    }

    @Test
    void nodeIgnoresElectionRequestWhileLeaderIsReachable() throws IOException {
        String follower = follower();
        ShardStatus before = shardAt(follower);
        cluster.ask(follower, new NodeRequest.StartElection("0", before.leader().orElseThrow()));
        await().during(Duration.ofSeconds(2)).atMost(SOON).untilAsserted(() -> {
            assertThat(shardAt(follower).term()).isEqualTo(before.term());
            assertThat(shardAt(follower).leader()).isEqualTo(before.leader());
        });
    }

    private ShardStatus shardAt(String nodeId) throws IOException {
        return NodeState.decode(cluster.ask(nodeId, new NodeRequest.AskState()))
                .shard("0")
                .orElseThrow();
    }

    @Test
    void descriptionAndMetricsReportNodesAndReplicas() throws IOException {
        cluster.publish("one");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(cluster.describe()).satisfies(description -> {
                    assertThat(description.clusterId()).isPresent();
                    assertThat(description.coordinator()).contains("n1");
                    assertThat(description.nodes()).hasSize(3).allSatisfy(node -> {
                        assertThat(node.isPresent()).isTrue();
                        assertThat(node.usableDiskBytes().orElse(0)).isPositive();
                        // A busy machine can cause elections, which are reported for minutes.
                        assertThat(node.problems()).allMatch(problem -> problem.startsWith("repeated elections"));
                        assertThat(node.resources().orElseThrow().memory()).isNotEmpty();
                    });
                    assertThat(description.shards().get(0).replicas())
                            .allSatisfy(
                                    replica -> assertThat(replica.lagEntries()).hasValue(0));
                }));
        String text = scrape(cluster.leader());
        assertThat(text)
                .contains("mq_cluster_nodes 3.0")
                .contains("mq_shard_leader{shard=\"0\"} 1.0")
                .contains("mq_shard_role{role=\"leader\",shard=\"0\"} 1.0")
                .contains("mq_shard_role{role=\"observer\",shard=\"0\"} 0.0")
                .containsPattern("mq_shard_lag_entries\\{node=\"n[123]\",shard=\"0\"} 0.0")
                .containsPattern("mq_shard_term\\{shard=\"0\"} [1-9]")
                .containsPattern("mq_shard_snapshot_sent_bytes_total\\{shard=\"0\"} \\d");
        String page = Files.readString(METRICS_PAGE);
        assertThat(names("\\| `(mq_\\w+)` \\|", page.substring(page.indexOf("## In a cluster"))))
                .isEqualTo(names("# TYPE (mq_(?:cluster|shard)_\\w+) ", text));
    }

    @Test
    void anyNodeListsAndClosesConnectionsAndNamesSilentNodes() throws IOException {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        ClientInfo client = cluster.node("n2")
                .broker()
                .clients()
                .local()
                .add("192.0.2.1:4000", () -> closed.complete(null))
                .info();
        Clients clients = cluster.node("n1").broker().clients();
        cluster.stop("n3");

        await().atMost(SOON).untilAsserted(() -> {
            ClientListing listing = clients.list().join();
            assertThat(listing.clients()).extracting(ClientDescription::info).containsExactly(client);
            assertThat(listing.silentNodes()).containsExactly("n3");
        });
        assertThat(clients.disconnect(client)).succeedsWithin(SOON);
        assertThat(closed).isDone();
    }

    private static String scrape(LocalCluster.Node node) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.builder()
                .build()
                .write(text, node.metrics().registry().scrape());
        return text.toString(StandardCharsets.UTF_8);
    }

    private static Set<String> names(String pattern, String text) {
        Set<String> names = new TreeSet<>();
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        while (matcher.find()) {
            names.add(matcher.group(1));
        }
        return names;
    }

    @Test
    void followerReportsClusterWideTrafficGroupMembersAndUnreachableNodes() throws IOException {
        String asked = follower();
        Sampler sampler = cluster.node(asked).broker().sampler();
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
            cluster.publish("m");
            Broker groupCoordinator = cluster.leader().broker();
            if (groupCoordinator.status().subscriptions() == 0) {
                groupCoordinator
                        .consumers()
                        .subscribe(
                                new SubscribeRequest(
                                        "orders", "g", "c", "test", OptionalInt.empty(), StartPosition.EARLIEST),
                                RecordingSubscriber.unlimited());
            }
            Sample sample = sampler.current().join();
            assertThat(sample.rates().values()).anyMatch(rate -> rate.published() > 0);
            assertThat(sample.groups()).extracting(GroupSample::members).containsExactly(1L);
        });
        String gone = asked.equals("n3") ? "n2" : "n3";

        cluster.stop(gone);

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(new Attention(sampler.current().join()).concerns())
                        .filteredOn(concern -> concern.kind() == Concern.Kind.NODE_SILENT)
                        .extracting(concern -> concern.subject().node())
                        .containsExactly(Optional.of(gone)));
    }
}
