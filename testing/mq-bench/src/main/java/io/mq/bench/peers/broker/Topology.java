package io.mq.bench.peers.broker;

/** The number of broker nodes in a benchmark. All nodes run on this machine, and each stores every message. */
public enum Topology {
    ALONE(1),
    CLUSTER(3);

    private final int nodes;

    Topology(int nodes) {
        this.nodes = nodes;
    }

    public int nodes() {
        return nodes;
    }

    public boolean isCluster() {
        return nodes > 1;
    }
}
