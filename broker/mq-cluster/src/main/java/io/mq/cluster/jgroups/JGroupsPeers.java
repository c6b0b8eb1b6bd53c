package io.mq.cluster.jgroups;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.cluster.upgrade.TooOldException;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;

/**
 * Implements {@link Peers} with JGroups discovery and failure detection. Nodes introduce themselves by exchanging their
 * {@link NodeInfo}, on first contact and whenever that information changes. The first byte of a request marks it as
 * either an introduction, which this class handles, or an ordinary request, which goes to the handler.
 *
 * <p>If two nodes have the same node id, the later node leaves, and the other nodes ignore it. They also ignore a node that
 * is older than the previous release, except that they answer its introductions. If it had data and believed that it
 * is alone, it would form a cluster of its own.
 */
public final class JGroupsPeers implements Peers {

    private static final Logger LOG = System.getLogger(JGroupsPeers.class.getName());

    private static final String CLUSTER = "mq";

    private static final byte INTRODUCTION = 1;
    private static final byte REQUEST = 2;

    /** Exceeds the number of request types. A pool has threads only while it is in use. */
    private static final int REQUEST_POOLS = 32;

    private static final int HANDLER_THREADS = 4;

    /** The limit per pool, which allows for a request per shard from several nodes. */
    private static final int QUEUED_REQUESTS_MAX = 256;

    private static final Duration INTRODUCTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTRODUCTION_INTERVAL = Duration.ofSeconds(5);
    private static final long STOP_SECONDS = 2;

    /**
     * How long to wait for the leader's response to a forwarded proposal. A node that takes longer is assumed to have
     * lost leadership.
     */
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(15);

    private final Handler handler;
    private final JChannel channel;
    private final ChannelCalls calls;

    /**
     * One pool per request type. Handlers block on the disk and on other nodes, which must delay neither the JGroups
     * threads nor requests of other types.
     */
    private final List<ExecutorService> requestPools = IntStream.range(0, REQUEST_POOLS)
            .mapToObj(type ->
                    ClusterThreads.boundedPool("mq-cluster-answers-" + type, HANDLER_THREADS, QUEUED_REQUESTS_MAX))
            .toList();

    private final ExecutorService introductions =
            ClusterThreads.boundedPool("mq-cluster-introductions", HANDLER_THREADS, QUEUED_REQUESTS_MAX);

    private final Map<Address, NodeInfo> known = new ConcurrentHashMap<>();

    /** The node ids of the members that are older than the previous release. */
    private final Map<Address, String> tooOld = new ConcurrentHashMap<>();

    /**
     * The last known address of each node that has left the JGroups view, by node id. Such a node may still be a Raft
     * leader, so proposals are still forwarded to it.
     */
    private final Map<String, Address> departedAddresses = new ConcurrentHashMap<>();

    /** The reason why this node must leave the cluster, or null. */
    private final AtomicReference<String> refusal = new AtomicReference<>();

    private volatile NodeInfo self;
    private volatile List<Address> view = List.of();
    private volatile boolean isConnected;

    private JGroupsPeers(JChannel channel, NodeInfo self, Handler handler) {
        this.channel = channel;
        this.self = self;
        this.handler = handler;
        this.calls = new ChannelCalls(channel, this::poolFor, this::answer, this::proposed);
        channel.setReceiver(new Incoming());
    }

    /**
     * Connects to the cluster and returns once this node is in a view. If no other node responds, this node forms its
     * own view within a second or two.
     */
    public static Peers connect(ClusterConfig config, NodeInfo self, Handler handler) throws IOException {
        WireMessages.restrict();
        JGroupsPeers peers = new JGroupsPeers(ChannelStack.channel(config).setName(self.nodeId()), self, handler);
        try {
            peers.channel.connect(CLUSTER);
            peers.requireUniqueNodeId();
            peers.repeatIntroductions();
            return peers;
        } catch (IOException | RuntimeException e) {
            peers.close();
            throw e;
        } catch (Exception e) {
            peers.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Fails if another node already uses this node's id. To find out, waits until every member has sent its node
     * information or has timed out.
     */
    private void requireUniqueNodeId() {
        introduceTo(view).join();
        isConnected = true;
        if (refusal.get() != null) {
            throw new StartupException(StartupFailure.BAD_CONFIGURATION, refusal.get());
        }
    }

    /** Repairs the node information after an introduction was lost, or overtaken by a newer one. */
    private void repeatIntroductions() {
        long millis = INTRODUCTION_INTERVAL.toMillis();
        var _ = channel.getProtocolStack()
                .getTransport()
                .getTimer()
                .scheduleWithFixedDelay(this::introduceToView, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void introduceToView() {
        var _ = introduceTo(view);
    }

    private final class Incoming implements Receiver {

        @Override
        public void viewAccepted(View next) {
            view = next.getMembers();
            known.forEach((member, info) -> {
                if (!view.contains(member)) {
                    departedAddresses.put(info.nodeId(), member);
                }
            });
            known.keySet().retainAll(view);
            tooOld.keySet().retainAll(view);
            calls.updateView(view);
            LOG.log(Level.INFO, "Nodes that are there: {0}", next);
            handler.changed();
            try {
                introductions.execute(JGroupsPeers.this::introduceToView);
            } catch (RejectedExecutionException e) {
                LOG.log(Level.WARNING, "This node has too many pending requests to announce itself", e);
            }
        }

        @Override
        public void receive(Message message) {
            calls.received(message);
        }
    }

    /** Exchanges node information with the members. The future completes when all have responded or timed out. */
    private CompletableFuture<Void> introduceTo(List<Address> members) {
        byte[] introduction = framed(INTRODUCTION, self.encoded());
        return CompletableFuture.allOf(members.stream()
                .filter(member -> !member.equals(channel.getAddress()))
                .map(member -> calls.call(member, introduction, INTRODUCTION_TIMEOUT)
                        .handle((answer, failure) -> {
                            if (failure == null) {
                                onNodeInfo(member, answer);
                            } else {
                                LOG.log(Level.DEBUG, "{0} did not identify itself: {1}", member, failure);
                            }
                            return null;
                        }))
                .toArray(CompletableFuture[]::new));
    }

    private void onNodeInfo(Address member, byte[] introduction) {
        try {
            NodeInfo info = NodeInfo.decode(introduction);
            if (info.nodeId().equals(self.nodeId()) && winsIdConflict(member, info, channel.getAddress(), self)) {
                leaveAsDuplicate(info);
            } else if (!info.equals(known.put(member, info))) {
                if (info.knownLevel() < self.reachedLevel()) {
                    LOG.log(Level.WARNING, info.whyTooOld(self.reachedLevel()));
                }
                handler.changed();
            }
        } catch (TooOldException e) {
            if (tooOld.put(member, e.node()) == null) {
                LOG.log(Level.ERROR, e.getMessage());
                // Every release responds to an empty introduction by logging that the older node must be upgraded.
                var _ = calls.call(member, new byte[] {INTRODUCTION}, INTRODUCTION_TIMEOUT);
                handler.changed();
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(
                    Level.WARNING,
                    "{0} sent node information that this version does not understand; upgrade the older node",
                    member);
        }
    }

    /**
     * Returns whether {@code member} wins a node id conflict with {@code other}. If only one of them already belongs to
     * a cluster, that node wins. Otherwise the node that is first in the view wins.
     */
    private boolean winsIdConflict(Address member, NodeInfo info, Address other, NodeInfo otherInfo) {
        if (info.cluster().isPresent() != otherInfo.cluster().isPresent()) {
            return info.cluster().isPresent();
        }
        return position(member) < position(other);
    }

    /** Returns a member's position in the view. A member that is not in this node's view yet sorts last. */
    private int position(Address member) {
        int position = view.indexOf(member);
        return position < 0 ? Integer.MAX_VALUE : position;
    }

    private void leaveAsDuplicate(NodeInfo other) {
        String reason =
                "a node named '%s' is already running at %s; give each node a unique --node-id, or stop that node first"
                        .formatted(other.nodeId(), other.clusterAddress());
        if (refusal.compareAndSet(null, reason) && isConnected) {
            handler.refused(reason);
        }
    }

    private ExecutorService poolFor(byte[] framed) {
        return framed.length > 1 && framed[0] == REQUEST
                ? requestPools.get(Math.floorMod(framed[1], REQUEST_POOLS))
                : introductions;
    }

    private byte[] answer(Address from, byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            throw new IOException("the request is empty");
        }
        byte[] content = Arrays.copyOfRange(bytes, 1, bytes.length);
        if (bytes[0] == INTRODUCTION) {
            onNodeInfo(from, content);
            return self.encoded();
        }
        String oldNode = tooOld.get(from);
        if (oldNode != null) {
            throw new TooOldException(oldNode);
        }
        return handler.answer(content);
    }

    private void proposed(Address from, byte[] proposal, Consumer<byte[]> answer) {
        if (!tooOld.containsKey(from)) {
            handler.proposed(proposal, answer);
        }
    }

    private static byte[] framed(byte kind, byte[] content) {
        byte[] framed = new byte[1 + content.length];
        framed[0] = kind;
        System.arraycopy(content, 0, framed, 1, content.length);
        return framed;
    }

    /** Returns the address of each identified member by node id, in view order. */
    private Map<String, Address> members() {
        Map<String, Address> members = new LinkedHashMap<>();
        for (Address member : view) {
            NodeInfo info = info(member);
            if (info != null) {
                members.merge(
                        info.nodeId(),
                        member,
                        (earlier, later) -> winsIdConflict(later, info, earlier, info(earlier)) ? later : earlier);
            }
        }
        return members;
    }

    /** Returns a member's information, or null if the member has not identified itself yet. */
    private NodeInfo info(Address member) {
        return member.equals(channel.getAddress()) ? self : known.get(member);
    }

    @Override
    public List<NodeInfo> present() {
        return members().values().stream()
                .map(this::info)
                .filter(info -> info != null)
                .toList();
    }

    @Override
    public int unknown() {
        return (int) view.stream().filter(member -> info(member) == null).count();
    }

    @Override
    public Collection<String> tooOld() {
        return Collections.unmodifiableCollection(tooOld.values());
    }

    @Override
    public void announce(NodeInfo info) {
        self = info;
        introduceToView();
        handler.changed();
    }

    @Override
    public CompletableFuture<byte[]> ask(String nodeId, byte[] request, Duration timeout) {
        Address member = members().get(nodeId);
        if (member == null) {
            return CompletableFuture.failedFuture(new IOException("node '%s' is unreachable".formatted(nodeId)));
        }
        if (member.equals(channel.getAddress())) {
            return ClusterThreads.call(
                    poolFor(framed(REQUEST, request)),
                    () -> handler.answer(request),
                    () -> new IOException("the node has too many pending requests"));
        }
        return calls.call(member, framed(REQUEST, request), timeout);
    }

    @Override
    public CompletableFuture<byte[]> propose(String nodeId, byte[] proposal) {
        Address member = members().getOrDefault(nodeId, departedAddresses.get(nodeId));
        return member == null
                ? CompletableFuture.failedFuture(new IOException("node '%s' is unreachable".formatted(nodeId)))
                : calls.callOrdered(member, proposal, PROPOSAL_TIMEOUT);
    }

    @Override
    public void close() {
        channel.close();
        calls.failPending();
        ClusterThreads.stop(introductions, STOP_SECONDS);
        requestPools.forEach(pool -> ClusterThreads.stop(pool, STOP_SECONDS));
    }
}
