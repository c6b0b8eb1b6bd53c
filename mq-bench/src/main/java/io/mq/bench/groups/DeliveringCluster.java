package io.mq.bench.groups;

import io.mq.bench.delivery.Backlog;
import io.mq.bench.server.Directories;
import io.mq.bench.server.MetricsPage;
import io.mq.client.MqClient;
import io.mq.client.ProducerConfig;
import io.mq.system.cluster.Cluster;
import io.mq.system.cluster.LoopbackNetwork;
import io.mq.system.cluster.Node;
import io.mq.system.cluster.StuckException;
import io.mq.system.process.ServerOptions;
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

/** Three nodes with messages that consumer groups read again and again. */
final class DeliveringCluster implements Closeable {

    static final String TOPIC = "bench-groups";
    private static final int NODES = 3;
    static final int PARTITIONS = Backlog.PARTITIONS;

    /** Six application servers that boot at once take minutes on two cores. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(10);

    private final Path directory;
    private final Cluster cluster;

    /** Of each node, what it had done after the warm-up; empty until then. */
    private List<Work> before = List.of();

    private final Backlog backlog = new Backlog(ProducerConfig.builder(TOPIC).build(), this::client);
    private boolean isWarm;

    /** What a node has delivered, and the processor time that it has taken for whatever it has done. */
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

    /** @param jar of another version's server */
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

    /** A client that asks the nodes in another order than the one before. */
    MqClient client(int number) {
        List<String> addresses =
                new ArrayList<>(cluster.nodes().stream().map(Node::grpcAddress).toList());
        Collections.rotate(addresses, number);
        return MqClient.forAddresses(addresses).build();
    }

    /** Answers how many messages were stored a second. */
    double publish(int messages, int bytes) {
        return backlog.publish(messages, bytes);
    }

    /** Has new groups read everything at the same time; answers how many messages they got a second. */
    double deliver(int groups) throws IOException {
        boolean isFirstThatCounts = isWarm && before.isEmpty();
        before = isFirstThatCounts ? total() : before;
        isWarm = true;
        return backlog.deliver(groups);
    }

    /** kill -9 of the node that leads the first shard. */
    Node killLeader() {
        Node leader = cluster.leader().orElseThrow();
        leader.kill();
        return leader;
    }

    void restart(Node node) throws IOException, InterruptedException, StuckException {
        cluster.start(node);
        cluster.awaitReady(READY_LIMIT);
    }

    /** With what the nodes say of themselves. */
    StuckException stuck(String what) throws InterruptedException {
        return cluster.stuck(what);
    }

    long residentMegabytesMax() {
        return cluster.residentMegabytesMax();
    }

    /** What each node has done since the warm-up. */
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
                    ProcessHandle.of(node.pid())
                            .flatMap(process -> process.info().totalCpuDuration())
                            .map(Duration::toNanos)
                            .orElse(0L)));
        }
        return total;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        Directories.delete(directory);
    }
}
