package io.mq.cluster.jgroups;

import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.task.DaemonThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.Util;

/**
 * The TCP transport of JGroups, changed so that a frozen peer blocks no shared thread, and a dead peer leaves the view
 * at once. The wire format is unchanged. Public because JGroups instantiates it.
 */
public final class PeerTransport extends TCP {

    /** Multicasts are small and few. JGroups retransmits a dropped view, and repeats heartbeats. */
    private static final int QUEUED_MULTICASTS_MAX = 128;

    /** A graceful close only writes four bytes. */
    private static final long CLOSE_MILLIS_MAX = 250;

    private final Map<Address, ExecutorService> multicastSenders = new ConcurrentHashMap<>();

    public PeerTransport() {
        id = ClassConfigurator.getProtocolId(TCP.class);
    }

    @Override
    public void send(Address to, byte[] data, int offset, int length) throws Exception {
        try {
            super.send(to, data, offset, length);
        } catch (ConnectException e) {
            refusedBy((PhysicalAddress) to);
            throw e;
        }
    }

    /**
     * Reports a member as dead without the usual wait for its response. The kernel accepts connections even for a busy
     * or frozen process, so a refusal does not result from load.
     */
    private void refusedBy(PhysicalAddress address) {
        Address member = logical_addr_cache.getByValue(address);
        GMS membership = stack.findProtocol(GMS.class);
        if (enable_suspect_events
                && connected
                && member != null
                && members.contains(member)
                && !membership.isLeaving()) {
            thread_pool.execute(() -> membership.up(new Event(Event.SUSPECT, List.of(member))));
        }
    }

    /**
     * Sends a multicast on one thread per member. JGroups writes to the members in turn, so one full socket would keep
     * heartbeats and views from all members.
     */
    @Override
    protected void sendUnicasts(List<PhysicalAddress> recipients, byte[] data, int offset, int length) {
        if (!srv.running()) {
            return;
        }
        byte[] copy = Arrays.copyOfRange(data, offset, offset + length);
        for (PhysicalAddress to : recipients) {
            ExecutorService sender = multicastSenders.computeIfAbsent(
                    to, any -> ClusterThreads.boundedPool("mq-cluster-multicast", 1, QUEUED_MULTICASTS_MAX));
            try {
                var _ = sender.submit(() -> {
                    super.sendUnicasts(List.of(to), copy, 0, length);
                    return null;
                });
            } catch (RejectedExecutionException e) {
                log.debug("dropped a multicast to %s, which is not reading", to);
            }
        }
    }

    /**
     * Closes the connections to departed peers. JGroups would also forget, but not close, the connection to a member
     * whose address it has only just learned. That member would then reject every new connection as a duplicate.
     */
    @Override
    public void retainAll(Collection<Address> retained) {
        disconnect(
                peer -> !retained.contains(peer) && !is_member.test((PhysicalAddress) peer),
                connections -> connections.forEach(Util::close));
    }

    @Override
    protected void handleDisconnect() {
        disconnect(peer -> true, connections -> super.handleDisconnect());
    }

    /**
     * Aborts the connections to the departed peers if the graceful close takes too long. JGroups writes to each socket
     * before closing it, which would block a view change or a shutdown for as long as the peer is frozen.
     */
    private void disconnect(Predicate<Address> isDeparted, Consumer<List<Connection>> gracefulClose) {
        List<Connection> closing = new ArrayList<>();
        srv.forAllConnections((peer, connection) -> {
            if (isDeparted.test(peer)) {
                closing.add(connection);
            }
        });
        CompletableFuture<Void> closed = new CompletableFuture<>();
        var _ = closed.orTimeout(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS).exceptionally(timeout -> {
            closing.forEach(connection -> DaemonThreads.named("mq-cluster-abort")
                    .newThread(() -> abort(connection))
                    .start());
            return null;
        });
        gracefulClose.accept(closing);
        closed.complete(null);
        multicastSenders.forEach((peer, sender) -> {
            if (isDeparted.test(peer) && multicastSenders.remove(peer, sender)) {
                sender.shutdownNow();
            }
        });
    }

    private void abort(Connection connection) {
        try {
            connection.close(false);
        } catch (IOException e) {
            log.debug("could not close the connection to %s: %s", connection.peerAddress(), e);
        }
    }
}
