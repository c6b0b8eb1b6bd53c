package io.mq.bench.store;

import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.StuckException;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of benchmarks that start nodes with an object store. */
final class StoreMixin {

    /** The longest wait for one step, such as a restore or a node's catch-up. */
    static final Duration TIMEOUT = Duration.ofMinutes(30);

    @Option(
            names = "--mib",
            converter = WholeNumber.FromOne.class,
            defaultValue = "2048",
            description = "Size of the stored topic in MiB. Default: 2048.")
    private int mib;

    @Option(
            names = "--store",
            paramLabel = "KIND",
            defaultValue = "file",
            description = "The object store: file (a directory) or s3 (SeaweedFS on this machine). Default: file.")
    private TestStore.Kind kind;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "A setting for every node. May be repeated.")
    private Map<String, String> settings = Map.of();

    int messages() {
        return Math.multiplyExact(mib, NumberedTopic.MESSAGES_PER_MIB);
    }

    /** Starts the store and the nodes, and waits until they are ready. {@code --config} overrides the defaults. */
    Cluster launch(Path directory, CleanupStack cleanup, int nodes, Map<String, String> defaults)
            throws IOException, InterruptedException, StuckException {
        TestStore store = TestStore.open(kind, directory.resolve("store"));
        cleanup.register(() -> store);
        ServerOptions options = ServerOptions.in(directory)
                .asShipped()
                .with(store.settings())
                .with(defaults)
                .with(settings);
        Cluster cluster = Cluster.launch(options, new LoopbackNetwork(), nodes, Set.of());
        cleanup.register(() -> cluster).awaitReady(TIMEOUT);
        return cluster;
    }
}
