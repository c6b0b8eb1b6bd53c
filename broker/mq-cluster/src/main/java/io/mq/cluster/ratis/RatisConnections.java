package io.mq.cluster.ratis;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Opens Ratis's connections to other nodes earlier than Ratis would by itself, and follows nodes that move.
 *
 * <p>Thread-safe.
 *
 * @param shard the shard named in the dummy requests that open connections
 */
public record RatisConnections(RatisNode node, String shard) {

    private static final Logger LOG = System.getLogger(RatisConnections.class.getName());

    /** Directs the Raft traffic for a peer, in all shards, to the address that the peer currently announces. */
    public void setAddress(String peerId, String address) {
        if (node.addresses().update(peerId, address)) {
            LOG.log(Level.INFO, "Replica {0} has moved; sending its Raft traffic to {1}", peerId, address);
            reconnect(peerId);
        }
    }

    /** Makes Ratis reconnect immediately to a replica that is reachable again, instead of waiting for its backoff. */
    public void reconnect(String peerId) {
        node.disconnect(peerId);
    }

    /**
     * Sends a dummy request to another replica, so that Ratis is already connected when it needs that replica's vote.
     * Opening the first connection can take longer than an election.
     */
    public void connect(String peerId, String address) throws IOException {
        RaftServer server = node.server();
        // Ratis publishes a new configuration just before it registers the peers.
        server.getServerRpc().addRaftPeers(List.of(RatisNode.peer(peerId, address)));
        RaftPeerId other = RaftPeerId.valueOf(peerId);
        long call = node.nextCall();
        RaftClientRequest read = RaftClientRequest.newBuilder()
                .setClientId(node.client())
                .setServerId(other)
                .setGroupId(node.group(shard))
                .setCallId(call)
                .setType(RaftClientRequest.readRequestType())
                .build();
        var _ = server.getServerRpc()
                .async()
                .readIndexAsync(ReadIndexRequestProto.newBuilder()
                        .setServerRequest(node.request(shard, server.getId().toString(), other, call))
                        .setClientRequest(ClientProtoUtils.toRaftClientRequestProto(read))
                        .build());
    }
}
