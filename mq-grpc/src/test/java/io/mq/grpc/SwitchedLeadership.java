package io.mq.grpc;

import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.NodeAddresses;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Leader information that the test controls. Initially there is no leader. */
final class SwitchedLeadership extends KnownLeadership {

    void nobodyLeads() {
        update(false, Optional.empty());
    }

    void thisNodeLeads() {
        update(true, Optional.empty());
    }

    void leads(String nodeId, InetSocketAddress grpc) {
        leads(nodeId, grpc, false);
    }

    void leads(String nodeId, InetSocketAddress grpc, boolean takesTls) {
        update(false, Optional.of(new NodeAddresses(nodeId, NetUtil.toSocketAddressString(grpc), "", takesTls, "")));
    }
}
