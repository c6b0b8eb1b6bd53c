package io.mq.testkit.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The network that connects a cluster's nodes and clients. Nodes are numbered from 0.
 *
 * <p><b>Threads.</b> Not thread-safe. <b>Failure.</b> An {@link IOException} includes the output of the failed command.
 */
public interface Network extends Closeable {

    /** Returns the host address of a node. */
    String host(int node);

    /** Returns the prefix that runs a command in a node's namespace, or an empty list if none is needed. */
    List<String> commandPrefix(int node);

    /** Returns whether {@link #drop} and {@link #isolate} are supported. */
    boolean canCut();

    /** Returns whether {@link #slow} is supported. */
    boolean canSlow();

    /** Silently drops the packets from one node to another. The opposite direction is not affected. */
    void drop(int from, int to) throws IOException;

    /** Silently drops all packets from and to a node. */
    void isolate(int node) throws IOException;

    /** Limits a node's outbound bandwidth. Packets are queued, and dropped when the queue is full. */
    void slow(int node) throws IOException;

    /** Undoes all injected faults. */
    void repair() throws IOException;

    @Override
    void close();
}
