package io.mq.bench.store;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Directories;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.SnapshotClient;
import io.mq.testkit.cluster.SnapshotClient.Snapshot;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures the speed of snapshots and restores, and the size of an incremental snapshot. */
@Command(
        name = "snapshot",
        description = "Compare a snapshot and a restore with cp, and measure a second snapshot after 1 %% new data.",
        sortOptions = false)
public final class SnapshotCommand extends SampledCommand {

    @Mixin
    private StoreMixin store;

    @Mixin
    private RoundsMixin rounds;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        Cluster cluster = store.launch(directory, cleanup, 1, Map.of("mq.snapshot.bytes-per-second", "unlimited"));
        Node node = cluster.nodes().get(0);
        SnapshotClient snapshots = new SnapshotClient(node);
        NumberedTopic topic = NumberedTopic.create(node, false);
        topic.publish(store.messages());
        for (int round = 0; round < rounds.count(); round++) {
            sync(directory);
            long start = System.nanoTime();
            snapshots.await(snapshots.startCreate(true));
            double seconds = secondsSince(start);
            snapshots.await(snapshots.startPrune(1));
            compareWithCopy("snapshot", seconds, node, directory);
        }

        double firstMib = add("first_snapshot_mib", snapshots.list().get(0).bytes() / MIB);
        topic.publish(store.messages() / 100);
        Snapshot second = snapshots.create(false);
        add("second_snapshot_percent", 100 * add("second_snapshot_mib", second.addedBytes() / MIB) / firstMib);

        node.kill();
        for (int round = 0; round < rounds.count(); round++) {
            compareWithCopy("restore", secondsToRestore(node, second), node, directory);
            compareWithCopy("single_pass", secondsToRestore(node, second, "--single-pass"), node, directory);
        }
        cluster.start(node);
        cluster.awaitReady(StoreMixin.TIMEOUT);
        topic.replay();
    }

    private static double secondsToRestore(Node node, Snapshot snapshot, String... options)
            throws IOException, InterruptedException {
        node.loseData();
        sync(node.dataDirectory());
        long start = System.nanoTime();
        node.launchRestore(snapshot.id(), options);
        node.awaitSuccess(StoreMixin.TIMEOUT);
        return secondsSince(start);
    }

    /** Copies the node's segments. A ratio above 1 means that mq was faster than the copy. */
    private void compareWithCopy(String name, double seconds, Node node, Path directory) throws IOException {
        Path copy = directory.resolve("copy");
        sync(directory);
        long start = System.nanoTime();
        Programs.run("cp -r --reflink=never %s %s".formatted(NumberedTopic.segments(node), copy));
        double copied = secondsSince(start);
        sync(directory);
        double synced = secondsSince(start);
        Directories.delete(copy);
        add(name + "_mib_per_s", NumberedTopic.localBytes(node) / MIB / add(name + "_s", seconds));
        add(name + "_ratio_to_cp", add(name + "_cp_s", copied) / seconds);
        add(name + "_ratio_to_cp_sync", add(name + "_cp_sync_s", synced) / seconds);
    }

    private static void sync(Path directory) throws IOException {
        Programs.run("sync -f " + directory);
    }
}
