package io.mq.cluster.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects that this node was removed from the cluster while it was unreachable. Leaders do not contact a removed node,
 * so all that the node notices is that its shards have no leader. Whenever a shard has no known leader, this class
 * therefore asks the other nodes whether this node is still a member. Confined to one thread.
 */
final class RemovalDetector {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Peers peers;
    private final LongSupplier nanoClock;

    private long askedNanos;

    /** Whether another node has confirmed the removal. Volatile, because responses arrive on other threads. */
    private volatile boolean isRemoved;

    RemovalDetector(Peers peers, LongSupplier nanoClock) {
        this.peers = peers;
        this.nanoClock = nanoClock;
        this.askedNanos = nanoClock.getAsLong();
    }

    /**
     * Polls the other nodes if a poll is due. The result appears later in {@link #isRemoved}.
     *
     * @param unheard the joined shards whose leader this node does not know
     */
    void step(NodeInfo self, List<NodeInfo> members, Set<String> unheard) {
        long now = nanoClock.getAsLong();
        if (unheard.isEmpty() || now - askedNanos < INTERVAL.toNanos()) {
            return;
        }
        askedNanos = now;
        byte[] question = new NodeRequest.AskState().encoded();
        for (NodeInfo member : members) {
            if (!member.nodeId().equals(self.nodeId())) {
                var unused = peers.ask(member.nodeId(), question, TIMEOUT)
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenAccept(answer -> {
                            if (saysRemoved(answer, self.peerId(), unheard)) {
                                isRemoved = true;
                            }
                        });
            }
        }
    }

    /**
     * Returns whether another node's response proves that this node was removed. The responding node must lead the
     * shard, and its Raft configuration must be committed, because an uncommitted removal may still be undone.
     */
    private static boolean saysRemoved(byte[] answer, String peerId, Set<String> unheard) {
        try {
            NodeState state = NodeState.decode(answer);
            return unheard.stream()
                    .flatMap(name -> state.shard(name).stream())
                    .filter(shard -> shard.isLeading() && shard.isSettled())
                    .anyMatch(shard -> !shard.replicas().contains(peerId));
        } catch (IOException e) {
            return false;
        }
    }

    boolean isRemoved() {
        return isRemoved;
    }
}
