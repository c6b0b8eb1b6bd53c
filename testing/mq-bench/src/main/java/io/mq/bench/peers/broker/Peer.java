package io.mq.bench.peers.broker;

import io.mq.bench.process.CleanupStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A broker product that can be benchmarked: mq itself, or a broker that mq is compared with. */
public interface Peer {

    /** Returns the name used in options and results. */
    String name();

    /** Returns the name of the broker whose client puts the load on this one. */
    default String clientName() {
        return name();
    }

    /** Returns the broker version, and also the client version if it differs. */
    String version() throws IOException;

    /** Returns a short description of how durable an acknowledged message is. */
    String durability(Topology topology);

    /** Returns the non-default broker and client settings, keyed by component or workload, in display order. */
    Map<String, String> settings(Topology topology);

    /**
     * Returns the non-default settings for queue workloads. Empty unless {@link #connect} returns a
     * {@link QueueClient}.
     */
    default Map<String, String> queueSettings() {
        return Map.of();
    }

    /** Returns why the broker cannot run on this machine and how to fix that, or empty if it can run. */
    default Optional<String> unavailableReason() {
        return Optional.empty();
    }

    /**
     * Starts the broker and waits until all its nodes accept requests.
     *
     * @param directory an existing empty directory for the broker's files
     * @param launcher a possibly empty command prefix for each node
     * @param cleanup the cleanup registry; the implementation must register each process before it waits for that
     *     process
     * @throws IOException if the broker exits during startup; the message includes its output
     */
    RunningBroker start(Path directory, Topology topology, List<String> launcher, CleanupStack cleanup)
            throws IOException;

    /**
     * Connects to a running broker, which may have been started by another process.
     *
     * @param addresses the addresses of all its nodes
     */
    BrokerClient connect(List<String> addresses) throws IOException;
}
