package io.mq.web.representation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Delivery;
import io.mq.core.cluster.ClusterDescription.Node;
import io.mq.core.cluster.ClusterDescription.Replica;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterDescription.Shard;
import io.mq.core.cluster.NodeAddresses;
import io.mq.web.representation.ClusterJson.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ClusterTableTest {

    @Test
    void showsLeaderLagAndProblems() {
        ClusterDescription cluster = new ClusterDescription(
                Optional.of("c1"),
                Optional.of("n1"),
                List.of(
                        node("n1", true, false, OptionalLong.of(12_340_000_000L), List.of()),
                        node("n2", true, true, OptionalLong.of(1_000_000_000L), List.of()),
                        node("n3", false, false, OptionalLong.empty(), List.of("the node is not there"))),
                List.of(new Shard(
                        "0",
                        7,
                        Optional.of("n1"),
                        List.of(
                                new Replica("n1", Role.LEADER, OptionalLong.of(0)),
                                new Replica("n2", Role.FOLLOWER, OptionalLong.of(3)),
                                new Replica("n3", Role.ABSENT, OptionalLong.of(4711))))),
                1,
                2);

        assertThat(ClusterTable.text(Cluster.of(cluster))).isEqualTo("""
                cluster c1, coordinator n1
                feature level 1 of 2: `cluster upgrade` finishes the upgrade
                shard 0, term 7, leader n1

                node  state     shard 0   lag   consumers  sent/s  disk free  gRPC  REST
                n1    ready     leader    0     2          1500    12.3 GB    g1    h1
                n2    draining  follower  3     2          1500    1.0 GB     g1    h1
                n3    absent    absent    4711  -          -       -          -     -

                n3: the node is not there
                """);
    }

    @Test
    void nodeWithoutClusterIsShownAlone() {
        ClusterDescription alone = new ClusterDescription(
                Optional.empty(),
                Optional.empty(),
                List.of(node("n1", true, false, OptionalLong.of(1_000_000_000L), List.of())),
                List.of(),
                2,
                2);
        assertThat(ClusterTable.text(Cluster.of(alone))).isEqualTo("""
                no cluster

                node  state  consumers  sent/s  disk free  gRPC  REST
                n1    ready  2          1500    1.0 GB     g1    h1
                """);
    }

    @Test
    void showsZonesIfAnyNodeHasOne() {
        NodeAddresses addresses = new NodeAddresses("n1", "g1", "h1", false, "west");
        Node zoned = new Node(
                addresses, true, false, "", OptionalLong.empty(), Optional.empty(), Optional.empty(), List.of());
        List<Node> nodes = List.of(zoned, node("n2", true, false, OptionalLong.empty(), List.of()));
        ClusterDescription cluster =
                new ClusterDescription(Optional.of("c1"), Optional.of("n1"), nodes, List.of(), 2, 2);
        assertThat(ClusterTable.text(Cluster.of(cluster))).endsWith("""
                node  state  consumers  sent/s  disk free  gRPC  REST  zone
                n1    ready  -          -       -          g1    h1    west
                n2    ready  2          1500    -          g1    h1    -
                """);
    }

    private static Node node(
            String nodeId, boolean isPresent, boolean isDraining, OptionalLong disk, List<String> problems) {
        NodeAddresses addresses = isPresent ? new NodeAddresses(nodeId, "g1", "h1") : new NodeAddresses(nodeId, "", "");
        Optional<Delivery> delivery = isPresent ? Optional.of(new Delivery(2, 1500)) : Optional.empty();
        return new Node(addresses, isPresent, isDraining, "0.2.0", disk, delivery, Optional.empty(), problems);
    }
}
