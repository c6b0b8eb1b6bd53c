package io.mq.bench.store;

import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Directories;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.SmallDisk;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures reads from the object store, optionally on a node whose disk is smaller than the topic. */
@Command(
        name = "tiered",
        description = "Fill a tiered topic and replay it: cold read rate and time to the first message.",
        sortOptions = false)
public final class TieredCommand extends SampledCommand {

    /** By default, the free space reserve, the journal and the cache together would need more than 1 GiB. */
    private static final Map<String, String> SMALL_DISK_SETTINGS = Map.of(
            "mq.storage.free-bytes-min", "128MiB",
            "mq.checkpoint.journal-bytes", "64MiB",
            "mq.storage.tier-cache-bytes", "256MiB");

    /** The size of the local topic that serves as the baseline. It fits on a disk of 1 GiB. */
    private static final int LOCAL_MESSAGES_MAX = 256 * NumberedTopic.MESSAGES_PER_MIB;

    @Mixin
    private StoreMixin store;

    @Option(
            names = "--disk-mib",
            converter = WholeNumber.FromOne.class,
            description = "Give the node its own file system of this size. Needs root, mkfs.ext4 and loop devices.")
    private Integer diskMib;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        if (diskMib != null) {
            cleanup.register(() -> SmallDisk.mount(
                    directory.resolve("disk.image"), directory.resolve("n1/data"), (long) diskMib << 20));
        }
        Node node = store.launch(directory, cleanup, 1, diskMib == null ? Map.of() : SMALL_DISK_SETTINGS)
                .nodes()
                .get(0);
        NumberedTopic local = NumberedTopic.create(node, false);
        local.publish(Math.min(store.messages(), LOCAL_MESSAGES_MAX));
        // The first replay is a warm-up.
        local.replay();
        addReplay("local", local.replay());
        local.delete();

        NumberedTopic tiered = NumberedTopic.create(node, true);
        long start = System.nanoTime();
        add("disk_full_waits", tiered.publish(store.messages()));
        NumberedTopic.awaitEviction(node);
        add("fill_mib_per_s", store.messages() / secondsSince(start) / NumberedTopic.MESSAGES_PER_MIB);
        addReplay("cold", tiered.replay());
        add("data_directory_mib", Directories.size(node.dataDirectory().toFile()) / MIB);
    }

    private void addReplay(String name, NumberedTopic.Replay replay) {
        add(name + "_first_message_ms", replay.firstMessageMillis());
        add(name + "_read_mib_per_s", replay.mibPerSecond());
    }
}
