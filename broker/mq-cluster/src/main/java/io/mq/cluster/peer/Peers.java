package io.mq.cluster.peer;

import io.mq.core.error.StartupException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Tracks the currently reachable nodes and sends requests to them. Implementations are thread-safe. */
public interface Peers extends Closeable {

    /** Receives events and requests from other nodes. Only {@link #answer} may block. */
    interface Handler {

        /** Called when a node has joined, left, or announced new information. Must not block. */
        void changed();

        /**
         * Handles a request and returns the response. May block, which delays only requests of the same type, given by
         * their first byte. The message of a thrown exception is sent to the requester.
         */
        byte[] answer(byte[] request) throws IOException;

        /**
         * Receives a proposal forwarded by another node. Must not block. Proposals from the same node arrive one at a
         * time, in order.
         *
         * @param answer must be called once with the outcome
         */
        void proposed(byte[] proposal, Consumer<byte[]> answer);

        /**
         * Called when this node must leave because an earlier node has the same node id. Called at most once, and only
         * after startup.
         */
        void refused(String reason);
    }

    /** Discovers and connects to the other nodes. */
    @FunctionalInterface
    interface Connector {

        /**
         * @param self the information to announce about this node
         * @throws StartupException if another node already uses this node id
         */
        Peers connect(ClusterConfig config, NodeInfo self, Handler handler) throws IOException;
    }

    /** Returns each reachable node once, including this node. The first node is the cluster coordinator. */
    List<NodeInfo> present();

    /** Returns the number of reachable nodes that have not identified themselves yet, or are {@link #tooOld}. */
    int unknown();

    /** Returns the ids of the reachable nodes that are older than the previous release. They are not {@link #present}. */
    Collection<String> tooOld();

    /** Announces updated information about this node. */
    void announce(NodeInfo self);

    /** Sends a request to a node. The future fails on a timeout or an error response. */
    CompletableFuture<byte[]> ask(String nodeId, byte[] request, Duration timeout);

    /**
     * Forwards a proposal to a node without blocking, so the caller must limit the proposals in flight. Proposals to the
     * same node arrive in order. The future fails if the node leaves the view or does not respond in time.
     *
     * <p>A node that has already left the JGroups view may still be the Raft leader, so the proposal is sent to such a
     * node too.
     */
    CompletableFuture<byte[]> propose(String nodeId, byte[] proposal);
}
