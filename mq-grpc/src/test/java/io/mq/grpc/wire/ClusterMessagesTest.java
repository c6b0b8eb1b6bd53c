package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Node;
import io.mq.core.cluster.NodeAddresses;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ClusterMessagesTest {

    @Test
    void nodeHasItsZone() {
        NodeAddresses addresses = new NodeAddresses("n1", "grpc", "http", false, "west");
        Node node = new Node(
                addresses, true, false, "", OptionalLong.empty(), Optional.empty(), Optional.empty(), List.of());
        var cluster = new ClusterDescription(Optional.empty(), Optional.empty(), List.of(node), List.of(), 1, 1);
        assertThat(ClusterMessages.toProto(cluster, Optional.empty())
                        .getNodes(0)
                        .getZone())
                .isEqualTo("west");
    }
}
