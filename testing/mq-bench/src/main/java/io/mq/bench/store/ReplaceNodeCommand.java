package io.mq.bench.store;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.Retry;
import io.mq.testkit.cluster.StuckException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long a node with an empty disk takes to become a replica again. */
@Command(
        name = "replace-node",
        description = "Measure the time to replace one of three nodes after it has lost its disk.",
        sortOptions = false)
public final class ReplaceNodeCommand extends SampledCommand {

    @Mixin
    private StoreMixin store;

    @Option(names = "--tiered", description = "Keep the topic's closed segments only in the object store.")
    private boolean isTiered;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        Cluster cluster = store.launch(directory, cleanup, 3, Map.of());
        NumberedTopic topic = NumberedTopic.create(cluster.askLeader(), isTiered);
        topic.publish(store.messages());
        if (isTiered) {
            for (Node node : cluster.nodes()) {
                NumberedTopic.awaitEviction(node);
            }
        }
        Node follower = cluster.nodes().get((cluster.askLeader().number() + 1) % 3);
        follower.kill();
        add("restart_s", secondsToStart(cluster, follower));
        follower.kill();
        follower.loseData();
        add("replace_s", secondsToStart(cluster, follower));
        add("local_segments_mib", NumberedTopic.localBytes(follower) / MIB);
        // The replay then proves that the new replica is complete.
        Retry.call(System.err, () -> follower.lead(0));
        topic.replay();
    }

    private static double secondsToStart(Cluster cluster, Node node)
            throws IOException, InterruptedException, StuckException {
        long start = System.nanoTime();
        cluster.start(node);
        cluster.awaitReady(StoreMixin.TIMEOUT);
        return secondsSince(start);
    }
}
