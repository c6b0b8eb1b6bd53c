package io.mq.cluster.upgrade;

import java.io.IOException;

/** Rejects a message from a node whose version is older than the previous release. */
public final class TooOldException extends IOException {

    private final String node;

    /** @param node the sender's node id or peer id */
    public TooOldException(String node) {
        super(advice(node));
        this.node = node;
    }

    public static String advice(String node) {
        return "node '%s' runs a version of mq before 0.6.0, which cannot share a cluster with this version; upgrade all nodes to 0.6.0 first, or stop all nodes and upgrade them together"
                .formatted(node);
    }

    public String node() {
        return node;
    }
}
