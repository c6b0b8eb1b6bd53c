package io.mq.bench.store;

import io.mq.bench.compare.Rounds;
import io.mq.bench.load.LoadShape;
import io.mq.bench.load.PublishRate;
import io.mq.bench.load.PublishRate.Result;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Endpoint;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.SnapshotClient;
import io.mq.testkit.cluster.SnapshotClient.Job;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how much a running snapshot slows a producer down. */
@Command(
        name = "snapshot-load",
        description = "Compare the publish rate and latency with and without a running snapshot.",
        sortOptions = false)
public final class SnapshotLoadCommand extends SampledCommand {

    private static final LoadShape SHAPE = LoadShape.of(100, 4, LoadShape.Spread.KEYLESS);
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 500;

    @Mixin
    private StoreMixin store;

    @Mixin
    private RoundsMixin rounds;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "15",
            description = "Duration of a measurement. It ends earlier if the snapshot does. Default: 15.")
    private int seconds;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromOne.class,
            defaultValue = "10000",
            description = "Messages per second in the paced measurements. Default: 10000.")
    private int rate;

    /** The snapshot of the current measurement. */
    private Job job;

    @Override
    void measure(Path directory, CleanupStack cleanup) throws Exception {
        Node node = store.launch(directory, cleanup, 1, Map.of()).nodes().get(0);
        SnapshotClient snapshots = new SnapshotClient(node);
        NumberedTopic.create(node, false).publish(store.messages());
        PublishRate load =
                new PublishRate(Endpoint.open(node.grpcAddress()), SHAPE, WARM_UP, Duration.ofSeconds(seconds));
        // Warm up both paths, so that the first round does not measure the JIT compiler.
        load.perSecond();
        snapshots.create(true);
        Rounds.inOrder(rounds.count(), List.of(0, rate))
                .run((round, perSecond) ->
                        compare(perSecond == 0 ? "full_speed" : "paced", perSecond, load, snapshots));
    }

    private void compare(String name, int perSecond, PublishRate load, SnapshotClient snapshots)
            throws IOException, InterruptedException {
        Result normal = load.measure(perSecond, () -> TimeUnit.SECONDS.sleep(seconds));
        Result during = load.measure(perSecond, () -> {
            long start = System.nanoTime();
            for (job = snapshots.startCreate(true);
                    !job.isOver() && secondsSince(start) < seconds;
                    job = snapshots.refresh(job)) {
                Thread.sleep(POLL_MILLIS);
            }
            add(name + "_upload_mib_per_s", job.doneBytes() / MIB / add(name + "_measured_s", secondsSince(start)));
        });
        snapshots.await(job);
        snapshots.await(snapshots.startPrune(1));
        add(
                name + "_rate_ratio",
                add(name + "_during_per_s", during.perSecond()) / add(name + "_normal_per_s", normal.perSecond()));
        add(
                name + "_p99_ratio",
                add(name + "_during_p99_ms", during.p99Millis()) / add(name + "_normal_p99_ms", normal.p99Millis()));
    }
}
