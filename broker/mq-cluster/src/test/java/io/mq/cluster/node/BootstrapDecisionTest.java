package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeInfos;
import io.mq.core.access.SignIn;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that exactly one node forms a cluster, whichever nodes start and in whatever order. */
class BootstrapDecisionTest {

    private static final UUID CLUSTER = UUID.fromString("6c2cd3a1-8d5e-4f0e-9f30-0c6e4f1f6d01");

    private static final NodeInfo A = NodeInfos.of("a");
    private static final NodeInfo B = NodeInfos.of("b");
    private static final NodeInfo C = NodeInfos.of("c");
    private static final NodeInfo D = NodeInfos.of("d");

    private static NodeInfo withData(NodeInfo node) {
        return with(node, true, false);
    }

    private static NodeInfo with(NodeInfo node, boolean hasData, boolean usesSignIn) {
        return new NodeInfo(
                node.addresses(),
                node.peerId(),
                node.cluster(),
                node.clusterAddress(),
                node.raftAddress(),
                hasData,
                false,
                true,
                1,
                FeatureLevels.NEWEST,
                FeatureLevels.FIRST,
                node.masterKeys(),
                node.kafka(),
                node.replicationFactor(),
                usesSignIn);
    }

    private static ClusterConfig listed() {
        List<HostAndPort> seeds = Stream.of("a", "b", "c")
                .map(host -> new HostAndPort(host, 7800))
                .toList();
        return ClusterConfigs.plain("any", seeds.get(0), seeds);
    }

    private static ClusterConfig named() {
        return ClusterConfigs.named("any", new HostAndPort("any", 7800), "mq.example", 3);
    }

    private static void assertWaits(BootstrapDecision step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        BootstrapDecision.Wait.class,
                        wait -> assertThat(wait.reason()).contains(reason));
    }

    private static List<NodeInfo> forming(List<NodeInfo> present, ClusterConfig config) {
        List<NodeInfo> forming = new ArrayList<>();
        for (NodeInfo node : present) {
            if (BootstrapDecision.of(node, present, 0, config) instanceof BootstrapDecision.Form) {
                forming.add(node);
            }
        }
        return forming;
    }

    @Test
    void nodeWithoutSignInSettingNeitherJoinsNorFormsSecuredCluster() throws IOException {
        NodeInfo secured = NodeInfo.decode(with(B, false, true).encoded());
        List<NodeInfo> running = List.of(A, secured.withCluster(CLUSTER));

        assertWaits(BootstrapDecision.of(A, running, 0, listed()), "node b is secured");
        assertWaits(BootstrapDecision.of(A, List.of(A, secured, C), 0, listed()), "mq.access.sign-in");
        for (SignIn chosen : SignIn.values()) {
            assertThat(BootstrapDecision.of(A, running, 0, ClusterConfigs.withSignIn(listed(), chosen)))
                    .isEqualTo(new BootstrapDecision.Join(CLUSTER));
        }
    }

    @Test
    void firstSeedFormsClusterOnceAllSeedsAreReachable() {
        assertThat(forming(List.of(C, A, B), listed())).containsExactly(A);
        assertWaits(BootstrapDecision.of(A, List.of(A, C), 0, listed()), "b:7800 is missing");
        assertWaits(BootstrapDecision.of(B, List.of(C, A, B), 0, listed()), "the node at a:7800 is about to form");
    }

    @Test
    void nodeWithLowestAddressFormsClusterWithDnsDiscovery() {
        assertThat(forming(List.of(C, B, D), named())).containsExactly(B);
        assertWaits(BootstrapDecision.of(D, List.of(C, B, D), 0, named()), "the node at b:7800 is about to form");
    }

    @Test
    void waitsWithFewerNodesThanClusterSize() {
        assertWaits(
                BootstrapDecision.of(A, List.of(A, B), 0, named()),
                "3 nodes must be reachable (mq.cluster.size), and 2 are");
        assertWaits(BootstrapDecision.of(A, List.of(A), 0, named()), "and 1 is");
    }

    @Test
    void waitsWithMoreNodesThanClusterSize() {
        assertThat(forming(List.of(A, B, C, D), named())).isEmpty();
        assertWaits(BootstrapDecision.of(A, List.of(A, B, C, D), 0, named()), "stop the extra nodes");
        assertWaits(BootstrapDecision.of(A, List.of(A, B, C), 1, named()), "stop the extra nodes");
    }

    @Test
    void waitsUntilAllNodesHaveIdentifiedThemselves() {
        assertWaits(BootstrapDecision.of(A, List.of(A, B), 1, named()), "1 of the nodes");
    }

    @Test
    void nodeWithDataFormsClusterWhileEmptyNodesWait() {
        NodeInfo holder = withData(C);
        for (ClusterConfig config : List.of(listed(), named())) {
            assertThat(forming(List.of(A, B, holder), config)).containsExactly(holder);
            assertWaits(BootstrapDecision.of(A, List.of(A, B, holder), 0, config), "node c is about to form");
        }
    }

    @Test
    void twoNodesWithDataDoNotFormAClusterEach() {
        List<NodeInfo> present = List.of(withData(A), B, withData(C));
        for (ClusterConfig config : List.of(listed(), named())) {
            assertThat(forming(present, config)).isEmpty();
            assertWaits(BootstrapDecision.of(withData(A), present, 0, config), "and node c have each run on their own");
        }
    }

    @Test
    void onlyEmptyNodeJoinsExistingCluster() {
        List<NodeInfo> present = List.of(A, B.withCluster(CLUSTER), C, D);
        for (ClusterConfig config : List.of(listed(), named())) {
            assertThat(BootstrapDecision.of(A, present, 0, config)).isEqualTo(new BootstrapDecision.Join(CLUSTER));
            assertWaits(
                    BootstrapDecision.of(withData(A), present, 0, config),
                    "start this node with an empty data directory");
        }
    }

    @Test
    void waitsWhileTwoClustersAreReachable() {
        List<NodeInfo> present =
                List.of(A, B.withCluster(CLUSTER), NodeInfos.withShards("c", 1).withCluster(new UUID(7, 7)));
        assertWaits(BootstrapDecision.of(A, present, 0, listed()), "but node c to cluster " + new UUID(7, 7));
    }

    @Test
    void shardCountOfAMemberOverridesThatOfAnotherJoiningNode() {
        List<NodeInfo> present = List.of(A, B.withCluster(CLUSTER), NodeInfos.withShards("c", 3));
        assertThat(ShardCount.of(present)).isEqualTo(1);
        assertThat(BootstrapDecision.of(A, present, 0, listed())).isEqualTo(new BootstrapDecision.Join(CLUSTER));
    }

    @Test
    void restoredNodeFormsItsClusterEvenIfAnEmptyNodeAssumedOneShard() {
        NodeInfo restored = NodeInfos.restored("c", 3);
        ClusterConfig unset = ClusterConfigs.withShards(listed(), OptionalInt.empty());
        assertThat(BootstrapDecision.of(restored, List.of(A, restored), 0, unset))
                .isEqualTo(new BootstrapDecision.Form());
    }

    @Test
    void asksForARestartIfTheClusterAppearsAfterTheShardsWereOpened() {
        List<NodeInfo> present = List.of(A, NodeInfos.withShards("c", 3).withCluster(CLUSTER));
        ClusterConfig unset = ClusterConfigs.withShards(listed(), OptionalInt.empty());
        assertWaits(BootstrapDecision.of(A, present, 0, unset), "the shard count is 3; restart this node");
    }

    @Test
    void waitsWhenShardCountsDiffer() {
        NodeInfo other = NodeInfos.withShards("c", 3);
        assertThat(BootstrapDecision.of(A, List.of(A, B, other), 0, listed()))
                .isInstanceOfSatisfying(
                        BootstrapDecision.Wait.class,
                        wait -> assertThat(wait.reason())
                                .contains("node c has mq.cluster.shards=3 and this node mq.cluster.shards=1"));
    }

    @Test
    void waitsWhenClusterFeatureLevelIsUnsupported() {
        NodeInfo member = B.withCluster(CLUSTER).withLevel(FeatureLevels.NEWEST + 1);
        assertWaits(
                BootstrapDecision.of(A, List.of(A, member), 0, listed()),
                "the cluster has feature level %d, but node 'a' supports only levels up to %d"
                        .formatted(FeatureLevels.NEWEST + 1, FeatureLevels.NEWEST));
    }
}
