package io.mq.cluster.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends the same request to several nodes in parallel. */
final class NodePoll {

    private static final Logger LOG = System.getLogger(NodePoll.class.getName());

    private NodePoll() {}

    /** Decodes a response. */
    @FunctionalInterface
    interface Decoder<T> {
        T decode(byte[] answer) throws IOException;
    }

    /** Sends the request and waits for the responses. Nodes that time out or send an invalid response are omitted. */
    static <T> Map<NodeInfo, T> of(
            Peers peers, Collection<NodeInfo> nodes, NodeRequest nodeRequest, Duration timeout, Decoder<T> decoder) {
        byte[] request = nodeRequest.encoded();
        Map<NodeInfo, CompletableFuture<byte[]>> pending = new LinkedHashMap<>();
        nodes.forEach(node -> pending.put(node, peers.ask(node.nodeId(), request, timeout)));
        Map<NodeInfo, T> answers = new LinkedHashMap<>();
        pending.forEach((node, answer) -> {
            try {
                answers.put(node, decoder.decode(answer.join()));
            } catch (CompletionException | IOException e) {
                LOG.log(Level.DEBUG, "A node did not respond", e);
            }
        });
        return answers;
    }
}
