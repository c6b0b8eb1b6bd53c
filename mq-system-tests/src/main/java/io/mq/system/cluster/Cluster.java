package io.mq.system.cluster;

import io.mq.system.process.AtExit;
import io.mq.system.process.ClassArchive;
import io.mq.system.process.Login;
import io.mq.system.process.Ports;
import io.mq.system.process.ServerOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Servers on this machine that make one cluster. */
public final class Cluster implements Closeable {

    private static final long POLL_MILLIS = 200;

    private final Network network;
    private final List<Node> nodes = new ArrayList<>();
    private final AtExit cleanup = AtExit.run("cluster-cleanup", this::close);

    private Login login = Login.NONE;

    /** Guarded by this: nothing is started after the end, which may come from another thread. */
    private boolean isClosed;

    /** What a cluster may have, and need not. */
    public enum Feature {
        /** Each node's data is on a {@link SmallDisk}. */
        DISKS,
        /** It is worth half a minute to have every later start take less. */
        QUICK_STARTS,
        /** TLS everywhere, and sign-in. */
        SECURITY
    }

    private Cluster(Network network) {
        this.network = network;
    }

    /**
     * Launches all nodes with empty directories.
     *
     * @param options what they have in common; their directories are below its
     * @param network closed with the cluster
     * @param count 1 for a node that belongs to no cluster
     */
    public static Cluster launch(ServerOptions options, Network network, int count, Set<Feature> features)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(network);
        try {
            ServerOptions common = features.contains(Feature.QUICK_STARTS) ? recorded(options) : options;
            List<NodeAddress> addresses = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                addresses.add(NodeAddress.choose(i, network.host(i)));
            }
            String seeds = String.join(
                    ",", addresses.stream().map(NodeAddress::cluster).toList());
            for (int i = 0; i < count; i++) {
                NodeAddress own = addresses.get(i);
                ServerOptions ofNode = ofNode(common, options.directory(), network.enter(i), own, seeds, count);
                Optional<SmallDisk> disk =
                        features.contains(Feature.DISKS) ? Optional.of(disk(ofNode)) : Optional.empty();
                cluster.nodes.add(new Node(i, own, ofNode, disk));
            }
            if (features.contains(Feature.SECURITY)) {
                cluster.secure(options.directory().resolve("authority"));
            }
            for (Node node : cluster.nodes) {
                cluster.start(node);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static SmallDisk disk(ServerOptions options) throws IOException {
        Files.createDirectories(options.directory());
        return SmallDisk.mount(options.directory().resolve("disk.image"), options.dataDirectory());
    }

    private static ServerOptions ofNode(
            ServerOptions common, Path directory, List<String> launcher, NodeAddress own, String seeds, int count) {
        List<String> arguments = new ArrayList<>(
                List.of("--addr", own.grpc(), "--http-addr", own.http(), "--data-dir", "data", "--node-id", own.id()));
        if (count > 1) {
            arguments.addAll(List.of("--cluster-addr", own.cluster(), "--cluster-seeds", seeds));
        }
        return common.inDirectory(directory.resolve(own.id()))
                .launchedBy(launcher)
                .withArguments(arguments.toArray(String[]::new));
    }

    /** A cluster of one loads what is needed for a larger one. */
    private static ServerOptions recorded(ServerOptions options) throws IOException, InterruptedException {
        String cluster = "127.0.0.1:" + Ports.freeInARow(2);
        return ClassArchive.record(options.inDirectory(options.directory().resolve("classes"))
                .withArguments(
                        "--addr",
                        "127.0.0.1:" + Ports.free(),
                        "--http-addr",
                        "127.0.0.1:" + Ports.free(),
                        "--data-dir",
                        "data",
                        "--cluster-addr",
                        cluster,
                        "--cluster-seeds",
                        cluster));
    }

    /** @param authority where the first node's run puts what signs the others' certificates */
    private void secure(Path authority) throws IOException {
        for (Node node : nodes) {
            Login made = node.secure(node.number() == 0 ? "--new-authority" : "--authority", authority);
            login = node.number() == 0 ? made : login;
        }
        nodes.forEach(node -> node.comeAs(login));
    }

    /** How clients come to any of the nodes. */
    public Login login() {
        return login;
    }

    public List<Node> nodes() {
        return nodes;
    }

    public Network network() {
        return network;
    }

    /** Launches a node that is dead, without waiting for it. */
    public synchronized void start(Node node) throws IOException {
        if (isClosed) {
            throw new IOException("the cluster is closed, " + node.id() + " is not started again");
        }
        node.launch();
    }

    /** The node that leads the first shard, as far as the nodes have said. */
    public Optional<Node> leader() {
        return find(RolesInLogs.leader(nodes.stream().map(Node::log)));
    }

    /** The node that says who should lead, as far as the nodes have said. */
    public Optional<Node> coordinator() {
        return find(RolesInLogs.coordinator(nodes.stream().map(Node::log)));
    }

    private Optional<Node> find(Optional<String> id) {
        return id.flatMap(wanted ->
                nodes.stream().filter(node -> node.id().equals(wanted)).findFirst());
    }

    /** Waits until every node says that it is a member which takes calls. */
    public void awaitReady(Duration limit) throws StuckException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!areAllReady()) {
            if (!nodes.stream().allMatch(Node::isAlive)) {
                throw stuck("a node has ended by itself");
            } else if (System.nanoTime() > end) {
                throw stuck("not all nodes are ready after " + limit);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private boolean areAllReady() throws InterruptedException {
        for (Node node : nodes) {
            if (!node.isReady()) {
                return false;
            }
        }
        return true;
    }

    /** Says what is wrong and how each node is. */
    public StuckException stuck(String what) throws InterruptedException {
        StringBuilder text = new StringBuilder(what).append('\n');
        for (Node node : nodes) {
            text.append(node.describe());
        }
        return new StuckException(text.toString());
    }

    /** The memory of the node that has most, in MiB. */
    public long residentMegabytesMax() {
        return nodes.stream().mapToLong(Node::residentMegabytes).max().orElse(0);
    }

    /** Kills what runs and takes the network away. May be called twice, by any thread. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            nodes.forEach(Node::kill);
            nodes.forEach(Node::unmount);
            network.close();
            cleanup.close();
        }
    }
}
