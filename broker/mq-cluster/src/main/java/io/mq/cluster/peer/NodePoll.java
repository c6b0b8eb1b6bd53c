package io.mq.cluster.peer;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends the same request to several nodes in parallel. */
public final class NodePoll {

    private static final Logger LOG = System.getLogger(NodePoll.class.getName());

    private NodePoll() {}

    /** Decodes a response. */
    @FunctionalInterface
    public interface Decoder<T> {
        T decode(byte[] answer) throws IOException;
    }

    /** Sends the request and waits for the responses. Nodes that time out or send an invalid response are omitted. */
    public static <T> Map<NodeInfo, T> of(
            Peers peers, Collection<NodeInfo> nodes, NodeRequest nodeRequest, Duration timeout, Decoder<T> decoder) {
        return start(peers, nodes, nodeRequest, timeout, decoder).join();
    }

    /** Like {@link #of}, but does not wait. */
    public static <T> CompletableFuture<Map<NodeInfo, T>> start(
            Peers peers, Collection<NodeInfo> nodes, NodeRequest nodeRequest, Duration timeout, Decoder<T> decoder) {
        CompletableFuture<Map<NodeInfo, T>> all = CompletableFuture.completedFuture(new LinkedHashMap<>());
        for (NodeInfo node : nodes) {
            CompletableFuture<Optional<T>> response = ask(peers, node, nodeRequest, timeout, decoder)
                    .thenApply(Optional::of)
                    .exceptionally(e -> {
                        LOG.log(Level.DEBUG, "A node did not respond", e);
                        return Optional.empty();
                    });
            all = all.thenCombine(response, (answers, answer) -> {
                answer.ifPresent(value -> answers.put(node, value));
                return answers;
            });
        }
        return all;
    }

    public static <T> CompletableFuture<T> ask(
            Peers peers, NodeInfo node, NodeRequest request, Duration timeout, Decoder<T> decoder) {
        return peers.ask(node.nodeId(), request.encoded(), timeout).thenApply(answer -> {
            try {
                return decoder.decode(answer);
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        });
    }
}
