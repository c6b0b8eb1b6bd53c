package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** An in-process network in which nodes see each other immediately. The view lists the oldest member first. */
final class LocalNetwork implements Peers.Connector, AutoCloseable {

    private final List<Connected> connected = new CopyOnWriteArrayList<>();

    private final AtomicInteger droppedProposals = new AtomicInteger();
    private volatile boolean dropsProposals;

    /** Pairs of node ids in which the first node cannot see the second. */
    private final Set<List<String>> hidden = ConcurrentHashMap.newKeySet();

    /** The newest feature level of each node that appears to run an older release. */
    private final Map<String, Integer> knownLevels = new ConcurrentHashMap<>();

    private final ExecutorService threads = Executors.newCachedThreadPool();

    private volatile Predicate<NodeRequest> isRefused = request -> false;

    /** The nodes that are reported as older than the previous release. */
    private volatile List<String> tooOld = List.of();

    private final class Connected implements Peers {

        private final Handler handler;
        private volatile NodeInfo self;

        Connected(NodeInfo self, Handler handler) {
            this.self = self;
            this.handler = handler;
        }

        @Override
        public List<NodeInfo> present() {
            return connected.stream()
                    .filter(each -> !hidden.contains(List.of(self.nodeId(), each.self.nodeId())))
                    .map(each -> withKnownLevel(each.self))
                    .toList();
        }

        @Override
        public int unknown() {
            return 0;
        }

        @Override
        public List<String> tooOld() {
            return tooOld;
        }

        @Override
        public void announce(NodeInfo info) {
            self = info;
            notifyNodes();
        }

        @Override
        public CompletableFuture<byte[]> ask(String nodeId, byte[] request, Duration timeout) {
            return LocalNetwork.this.ask(nodeId, request, timeout);
        }

        @Override
        public CompletableFuture<byte[]> propose(String nodeId, byte[] proposal) {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            if (dropsProposals) {
                droppedProposals.incrementAndGet();
                return answer;
            }
            connected.stream()
                    .filter(each -> each.self.nodeId().equals(nodeId))
                    .findFirst()
                    .ifPresentOrElse(
                            each -> each.handler.proposed(proposal, answer::complete),
                            () -> answer.completeExceptionally(
                                    new IOException("'%s' is unreachable".formatted(nodeId))));
            return answer;
        }

        @Override
        public void close() {
            connected.remove(this);
            notifyNodes();
        }
    }

    @Override
    public Peers connect(ClusterConfig config, NodeInfo self, Peers.Handler handler) {
        Connected peers = new Connected(self, handler);
        connected.add(peers);
        notifyNodes();
        return peers;
    }

    /** Removes a node from another node's view, in one direction only. */
    void hide(String nodeId, String from) {
        hidden.add(List.of(from, nodeId));
        notifyNodes();
    }

    void revealAll() {
        hidden.clear();
        notifyNodes();
    }

    /** Makes a node appear to run the release with the given feature level. */
    void setKnownLevel(String nodeId, int level) {
        knownLevels.put(nodeId, level);
        notifyNodes();
    }

    void refuse(Predicate<NodeRequest> requests) {
        isRefused = requests;
    }

    void setTooOld(List<String> nodeIds) {
        tooOld = nodeIds;
    }

    AtomicInteger dropProposals() {
        dropsProposals = true;
        return droppedProposals;
    }

    private NodeInfo withKnownLevel(NodeInfo node) {
        int level = knownLevels.getOrDefault(node.nodeId(), node.knownLevel());
        return new NodeInfo(
                node.addresses(),
                node.peerId(),
                node.cluster(),
                node.clusterAddress(),
                node.raftAddress(),
                node.hasData(),
                node.isDraining(),
                node.isFit(),
                node.shards(),
                level,
                Math.min(level, node.reachedLevel()),
                node.masterKeys(),
                node.kafka(),
                node.replicationFactor(),
                node.usesSignIn());
    }

    CompletableFuture<byte[]> ask(String nodeId, byte[] request, Duration timeout) {
        Optional<Connected> asked = connected.stream()
                .filter(each -> each.self.nodeId().equals(nodeId))
                .findFirst();
        if (asked.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("node '%s' is unreachable".formatted(nodeId)));
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                byte[] known = isRefused.test(NodeRequest.decode(request)) ? new byte[] {Byte.MAX_VALUE} : request;
                answer.complete(asked.get().handler.answer(known));
            } catch (Exception e) {
                answer.completeExceptionally(new IOException(e.getMessage(), e));
            }
        });
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void notifyNodes() {
        connected.forEach(each -> each.handler.changed());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
