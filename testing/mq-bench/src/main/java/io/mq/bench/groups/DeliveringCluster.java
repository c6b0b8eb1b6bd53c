package io.mq.bench.groups;

import io.mq.bench.delivery.PrefilledTopic;
import io.mq.bench.process.CpuTime;
import io.mq.bench.server.Directories;
import io.mq.bench.server.MetricsPage;
import io.mq.client.MqClient;
import io.mq.client.ProducerConfig;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.StuckException;
import io.mq.testkit.process.ServerOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A three-node cluster with a pre-filled topic that consumer groups read repeatedly. */
final class DeliveringCluster implements Closeable {

    static final String TOPIC = "bench-groups";
    private static final int NODES = 3;
    static final int PARTITIONS = PrefilledTopic.PARTITIONS;

    /** The startup timeout. A comparison runs two clusters, and their six nodes take minutes to start on two cores. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(10);

    private final Path directory;
    private final Cluster cluster;

    /** Each node's delivery counts and CPU time at the end of the warm-up. Empty until then. */
    private List<Work> before = List.of();

    private final PrefilledTopic backlog =
            new PrefilledTopic(ProducerConfig.builder(TOPIC).build(), this::client);
    private boolean isWarm;

    /**
     * The messages and bytes that a node has delivered, and the node's total CPU time, including work other than
     * delivery.
     */
    record Work(long messages, long bytes, long cpuNanos) {

        private Work since(Work earlier) {
            return new Work(messages - earlier.messages, bytes - earlier.bytes, cpuNanos - earlier.cpuNanos);
        }
    }

    private DeliveringCluster(Path directory, Cluster cluster) {
        this.directory = directory;
        this.cluster = cluster;
    }

    static DeliveringCluster start(int shards) throws IOException, InterruptedException {
        return start(shards, Optional.empty());
    }

    /** @param jar the server jar of another version, or empty for this version */
    static DeliveringCluster start(int shards, Optional<Path> jar) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("mq-bench-groups");
        ServerOptions options = ServerOptions.in(directory).with("mq.cluster.shards", Integer.toString(shards));
        DeliveringCluster started = new DeliveringCluster(
                directory,
                Cluster.launch(jar.map(options::withJar).orElse(options), new LoopbackNetwork(), NODES, Set.of()));
        try {
            started.cluster.awaitReady(READY_LIMIT);
            return started;
        } catch (StuckException e) {
            started.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Creates a client. The list of node addresses is rotated by {@code number}, so that different clients connect to
     * different nodes first.
     */
    MqClient client(int number) {
        List<String> addresses =
                new ArrayList<>(cluster.nodes().stream().map(Node::grpcAddress).toList());
        Collections.rotate(addresses, number);
        return MqClient.forAddresses(addresses).build();
    }

    /** Publishes messages of the given size and returns the throughput in messages per second. */
    double publish(int messages, int bytes) {
        return backlog.publish(messages, bytes);
    }

    /**
     * Reads the whole topic with several new groups concurrently, and returns their total messages per second. The
     * first call is the warm-up.
     */
    double deliver(int groups) throws IOException {
        boolean isFirstAfterWarmUp = isWarm && before.isEmpty();
        before = isFirstAfterWarmUp ? total() : before;
        isWarm = true;
        return backlog.deliver(groups);
    }

    /** Kills the leader of the first shard with SIGKILL and returns that node. */
    Node killLeader() {
        Node leader = cluster.leader().orElseThrow();
        leader.kill();
        return leader;
    }

    void restart(Node node) throws IOException, InterruptedException, StuckException {
        cluster.start(node);
        cluster.awaitReady(READY_LIMIT);
    }

    /** Creates an exception that includes the status reported by each node. */
    StuckException stuck(String what) throws InterruptedException {
        return cluster.stuck(what);
    }

    long residentMegabytesMax() {
        return cluster.residentMegabytesMax();
    }

    /** Returns how much each node has delivered since the warm-up, and how much CPU time it has used. */
    List<Work> work() throws IOException {
        List<Work> now = total();
        List<Work> work = new ArrayList<>();
        for (int i = 0; i < now.size(); i++) {
            work.add(now.get(i).since(before.get(i)));
        }
        return work;
    }

    private List<Work> total() throws IOException {
        List<Work> total = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            MetricsPage page = MetricsPage.read(node.httpUrl(), cluster.login());
            total.add(new Work(
                    (long) page.sum("mq_topic_delivered_messages_total", "").orElse(0),
                    (long) page.sum("mq_topic_delivered_bytes_total", "").orElse(0),
                    new CpuTime(List.of(node.pid())).nanos()));
        }
        return total;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        Directories.delete(directory);
    }
}
