package io.mq.core.broker.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reaches the {@link ClientRegistry} of each other node. Thread-safe and non-blocking. */
public interface ClientPeers {

    /** Returns the other nodes' reports by node id. Nodes that do not answer in time are omitted. */
    CompletableFuture<Map<String, List<ClientDescription>>> clientsOfOthers();

    /** Closes a connection on another node. The future fails if that node does not confirm it. */
    CompletableFuture<Void> disconnect(String nodeId, String id);
}
