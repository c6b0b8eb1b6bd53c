package io.mq.cluster.peer;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks each of the other members once per interval, and a member that returns at once. At most one request per member
 * is outstanding, so that an older response cannot replace a newer one. Confined to one thread, which never waits.
 */
public final class PeriodicPoll {

    private final Map<String, CompletableFuture<?>> requests = new HashMap<>();

    /** The peers that were asked in this interval. */
    private final Set<String> asked = new HashSet<>();

    private long beganNanos;

    public PeriodicPoll(long nowNanos) {
        this.beganNanos = nowNanos;
    }

    /** Sends the requests that are due, and returns whether a new interval has begun. */
    public boolean step(
            long nowNanos,
            Duration interval,
            NodeInfo self,
            List<NodeInfo> members,
            Function<NodeInfo, CompletableFuture<?>> ask) {
        boolean isNewInterval = nowNanos - beganNanos >= interval.toNanos();
        if (isNewInterval) {
            beganNanos = nowNanos;
            asked.clear();
        }
        requests.values().removeIf(CompletableFuture::isDone);
        asked.retainAll(members.stream().map(NodeInfo::peerId).toList());
        for (NodeInfo node : members) {
            String peer = node.peerId();
            if (!node.nodeId().equals(self.nodeId()) && !requests.containsKey(peer) && asked.add(peer)) {
                requests.put(peer, ask.apply(node));
            }
        }
        return isNewInterval;
    }
}
