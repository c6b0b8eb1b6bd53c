package io.mq.system.chaos.heavy;

import io.mq.proto.TopicConfig;
import io.mq.system.chaos.campaign.Campaign;
import io.mq.system.chaos.heavy.Round.Finding;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Cluster.Feature;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.Retry;
import io.mq.testkit.cluster.SmallDisk;
import io.mq.testkit.cluster.SnapshotClient;
import io.mq.testkit.cluster.StuckException;
import io.mq.testkit.process.ClassArchive;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs {@code mq chaos --heavy} on one node or on a cluster. Each round applies heavy load, kills a node with SIGKILL,
 * restarts it, and checks the acknowledged data.
 */
public final class HeavyRun extends Campaign<HeavyReport> {

    private static final int OPERATIONS_PER_ROUND = 3;
    private static final int DELETING_THREADS = 8;
    private static final long POLL_MILLIS = 100;
    private static final Duration BUDGET_INTERVAL = Duration.ofMillis(500);
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(5);

    /** The startup timeout, which allows for several nodes starting on two busy cores. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    /**
     * How long to retry a failing check after a restart. A check may fail at first, because replicas still lag or the
     * server has not yet appended the scheduled messages that are due.
     */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

    /** Starts a snapshot and a prune during the load of every round. */
    private static final Map<String, String> SNAPSHOT_SCHEDULE =
            Map.of("mq.snapshot.interval", "5s", "mq.snapshot.keep", "2");

    private final HeavyOptions options;
    private final Path directory;
    private final int nodes;
    private final Map<String, String> settings;
    private final TopicConfig topicDefaults;

    /**
     * The applications of the previous round. Their data is kept for one more round, so that it must survive a second
     * kill.
     */
    private List<Application> previous = List.of();

    /**
     * The pending calls that delete the data of earlier rounds. They run as part of the load. Calls that are still
     * pending when the node is killed run in the next round.
     */
    private final Queue<Consumer<Api>> deletions = new ConcurrentLinkedQueue<>();

    private List<Operation> operations;
    private Cluster cluster;
    private HostProbe hostProbe;

    /** Holds the findings of the latest round, or those of the start before the first round. */
    private Round latest;

    private long promisesChecked;
    private Duration longestStall = Duration.ZERO;
    private HostStalls hostAtLongestStall = HostStalls.NONE;

    public HeavyRun(
            HeavyOptions options,
            Path directory,
            int nodes,
            Map<String, String> settings,
            TopicConfig topicDefaults,
            int rounds,
            long seed,
            PrintStream progress) {
        super(rounds, seed, progress);
        this.options = options;
        this.directory = directory;
        this.nodes = nodes;
        this.settings = settings;
        this.topicDefaults = topicDefaults;
    }

    @Override
    protected void start() throws IOException, InterruptedException {
        operations = possibleOperations();
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (operations.contains(Operation.FULL_DISK)) {
            features.add(Feature.DISKS);
        }
        if (ClassArchive.isWorthIt(rounds)) {
            features.add(Feature.QUICK_STARTS);
        }
        cluster = Cluster.launch(serverOptions(), new LoopbackNetwork(), nodes, features);
        closeAtEnd(cluster);
        hostProbe = HostProbe.start(directory);
        closeAtEnd(hostProbe);
        latest = new Round(cluster.nodes());
        awaitReady(latest);
    }

    @Override
    protected void runRound(int number) throws IOException, InterruptedException {
        latest = new Round(cluster.nodes());
        try {
            killUnderLoad(latest, number, new RandomChoices(HeavyReport.seedOfRound(seed, number)));
        } finally {
            latest.close();
        }
    }

    @Override
    protected boolean mustStop() {
        return !latest.findings().isEmpty();
    }

    @Override
    protected HeavyReport report() {
        return new HeavyReport(
                seed,
                Math.max(1, roundsStarted()),
                promisesChecked,
                longestStall.toMillis(),
                hostAtLongestStall,
                latest.findings(),
                previous.stream().map(Application::toString).toList(),
                directory.toString());
    }

    private List<Operation> possibleOperations() {
        if (!options.operations.isEmpty()) {
            return options.operations;
        }
        List<Operation> all = new ArrayList<>(List.of(Operation.values()));
        if (!SmallDisk.isPossible()) {
            all.remove(Operation.FULL_DISK);
            progress.println("skipped: full-disk, which needs root, mkfs.ext4 and loop devices");
        }
        return all;
    }

    /**
     * Returns the server options. All limits keep their defaults. Checkpoints and retention run at short intervals, so
     * that they occur during the load of every round.
     */
    private ServerOptions serverOptions() {
        ServerOptions server = ServerOptions.in(directory)
                .withJvm("-Xmx256m")
                .withJvm("-XX:+CrashOnOutOfMemoryError")
                .withJvm("-Xlog:gc:file=" + directory.resolve("gc-%p.log") + ":utctime")
                // Give application and JIT threads a lower priority than GC threads. All nodes share this machine's
                // CPUs, so one busy node would otherwise lengthen the GC pauses of another.
                .withJvm("-XX:ThreadPriorityPolicy=1")
                .withJvm("-XX:JavaPriority5_To_OSPriority=10")
                .withJvm("-XX:CompilerThreadPriority=10")
                .withJvm("-XX:-PrintWarnings")
                .with("mq.checkpoint.interval", "3s")
                .with("mq.retention.interval", "1s")
                // Only closed segments are tiered, and few operations write 8 MiB to one partition.
                .with("mq.storage.segment-bytes", topicDefaults.hasLocalRetention() ? "256KiB" : "8MiB")
                .with(hasStore() ? SNAPSHOT_SCHEDULE : Map.of())
                .with(settings);
        return options.serverJar == null ? server : server.withJar(options.serverJar);
    }

    private void killUnderLoad(Round round, int number, RandomChoices choices)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Node victim = choices.oneOf(cluster.nodes());
        startObservers(round, choices.oneOf(cluster.nodes()));
        var _ = hostProbe.take();
        List<Application> applications = new ArrayList<>();
        List<CompletableFuture<Void>> load = startDeletions(round);
        for (int i = 0; i < OPERATIONS_PER_ROUND; i++) {
            Operation operation = choices.oneOf(operations);
            Application app = new Application(
                    "r%d.%d-%s".formatted(number, i, operation), round, choices.oneOf(cluster.nodes()), topicDefaults);
            RandomChoices own = choices.split();
            applications.add(app);
            load.add(round.start(app.name(), () -> operation.run(app, own)));
        }
        awaitLoad(
                round, load, Duration.ofMillis(choices.between(500 * options.loadSeconds, 1000 * options.loadSeconds)));
        reportDeaths(round);
        HostStalls host = hostProbe.take();
        Duration stall = checkStalls(round, host);
        round.endByKilling(victim);
        if (round.findings().isEmpty()) {
            restartAndCheck(round, victim, applications, operations.contains(Operation.FULL_DISK));
        }
        previous.forEach(app -> deletions.addAll(app.deletions()));
        previous = applications;
        progress.printf(
                "round %d: %s; %d s, bystander delay %d ms (%s), refusals %s%n",
                number,
                applications.stream()
                        .map(app -> "%s: %d calls".formatted(app.name(), app.answeredCalls()))
                        .toList(),
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                stall.toMillis(),
                host.describe(),
                round.refusals());
    }

    private void startObservers(Round round, Node bystandersNode) throws InterruptedException {
        List<Bystander> bystanders = Bystander.at(round, bystandersNode);
        CompletableFuture<Void> warmUp = round.startObserver("bystanders", () -> bystanders.forEach(Bystander::warmUp));
        awaitLoad(round, List.of(warmUp), CATCH_UP_TIMEOUT);
        if (!warmUp.isDone()) {
            round.report(Finding.STALLED, "a bystander could not publish and receive a message before the load began");
            return;
        }
        for (Bystander bystander : bystanders) {
            StallClock clock = round.stallClock(bystander.topic);
            var _ = round.startObserver(bystander.topic, () -> bystander.run(clock));
        }
        for (Node node : round.nodes()) {
            Api api = round.register(new Api(node));
            Runnable checkBudget = () -> MemoryShares.findExceeded(round.call(() -> api.rest("GET", "node", Map.of())))
                    .forEach(excess -> round.report(Finding.OVER_BUDGET, node.id() + ": " + excess));
            repeat(round, "budget of " + node.id(), BUDGET_INTERVAL, checkBudget);
            repeat(round, "metrics of " + node.id(), SCRAPE_INTERVAL, () -> round.call(api::metrics));
        }
    }

    private static void repeat(Round round, String name, Duration interval, Runnable call) {
        var _ = round.startObserver(name, () -> {
            while (!round.isOver()) {
                try {
                    call.run();
                } catch (FailedCall e) {
                    if (e.kind() == FailedCall.Kind.WRONG) {
                        throw e;
                    }
                }
                round.pause(interval);
            }
        });
    }

    private List<CompletableFuture<Void>> startDeletions(Round round) {
        Api api = round.register(new Api(round.nodes().get(0)));
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int i = 0; i < DELETING_THREADS; i++) {
            threads.add(round.start("deletions", () -> {
                for (Consumer<Api> next = deletions.poll(); next != null; next = deletions.poll()) {
                    delete(round, api, next);
                }
            }));
        }
        return threads;
    }

    private void delete(Round round, Api api, Consumer<Api> deletion) {
        try {
            round.call(() -> Application.ifPresent(() -> deletion.accept(api)));
        } catch (RuntimeException e) {
            deletions.add(deletion);
            throw e;
        }
    }

    /**
     * Lets the load run until all clients have finished or {@code time} has passed. Returns early if a node dies, or if
     * a client that measures latency is stalled for too long.
     */
    private void awaitLoad(Round round, List<CompletableFuture<Void>> clients, Duration time)
            throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        while (end - System.nanoTime() > 0
                && !clients.stream().allMatch(CompletableFuture::isDone)
                && round.longestStalls().values().stream().noneMatch(this::isTooLong)
                && round.nodes().stream().allMatch(Node::isAlive)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Reports nodes that have died or run out of memory. The logs are searched too, because a node that ran out of
     * memory may still be alive: it may be writing its crash report, or it may have run out of direct memory only.
     */
    private static void reportDeaths(Round round) {
        for (Node node : round.nodes()) {
            Optional<String> outOfMemory = node.findOutOfMemory();
            if (outOfMemory.isPresent() || !node.isAlive()) {
                round.report(Finding.DIED, node.id() + ": " + outOfMemory.orElse("the process exited unexpectedly"));
            }
        }
    }

    private boolean isTooLong(Duration stall) {
        return stall.compareTo(Duration.ofSeconds(options.stallSeconds)) > 0;
    }

    private Duration checkStalls(Round round, HostStalls host) {
        Duration longest = Duration.ZERO;
        for (Map.Entry<String, Duration> bystander : round.longestStalls().entrySet()) {
            Duration stall = bystander.getValue();
            if (isTooLong(stall)) {
                List<String> dumps =
                        round.nodes().stream().map(Node::dumpThreads).toList();
                round.report(
                        Finding.STALLED, "%s waited %d ms; %s".formatted(bystander.getKey(), stall.toMillis(), dumps));
            }
            longest = stall.compareTo(longest) > 0 ? stall : longest;
        }
        if (longest.compareTo(longestStall) > 0) {
            longestStall = longest;
            hostAtLongestStall = host;
        }
        return longest;
    }

    private void restartAndCheck(Round round, Node victim, List<Application> applications, boolean hasDisks)
            throws IOException, InterruptedException {
        if (hasDisks) {
            for (Node node : cluster.nodes()) {
                node.disk().removeFiller();
            }
        }
        cluster.start(victim);
        if (awaitReady(round)) {
            try (Api api = new Api(victim)) {
                check(round, api, previous);
                check(round, api, applications);
            }
            if (hasStore()) {
                checkSnapshot(round, new SnapshotClient(victim));
            }
        }
        reportDeaths(round);
    }

    private boolean hasStore() {
        return settings.containsKey("mq.store.url");
    }

    /** The new snapshot builds on those that were taken under load, so verifying it covers their objects too. */
    private void checkSnapshot(Round round, SnapshotClient snapshots) throws InterruptedException {
        try {
            Retry.call(progress, () -> snapshots.await(snapshots.startCreate(false)));
            SnapshotClient.Job verified = Retry.call(progress, () -> snapshots.verify(Optional.empty(), true));
            progress.printf("verified snapshot %s, %,d bytes%n", verified.snapshot(), verified.doneBytes());
        } catch (IOException | SnapshotClient.DamageException e) {
            round.report(Finding.BAD_SNAPSHOT, e.toString());
        }
    }

    private boolean awaitReady(Round round) throws InterruptedException {
        try {
            cluster.awaitReady(START_TIMEOUT);
            return true;
        } catch (StuckException e) {
            round.report(Finding.NO_RESTART, e.getMessage());
            return false;
        }
    }

    private void check(Round round, Api api, List<Application> applications) throws InterruptedException {
        for (Application app : applications) {
            for (Promise promise : app.promises()) {
                Optional<String> breach = findPersistentBreach(round, api, promise);
                if (breach.isPresent()) {
                    round.report(Finding.LOST, "%s (of %s)".formatted(breach.get(), app));
                    return;
                }
                promisesChecked++;
            }
        }
    }

    private static Optional<String> findPersistentBreach(Round round, Api api, Promise promise)
            throws InterruptedException {
        long end = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        while (true) {
            Optional<String> breach;
            try {
                breach = Api.attempt(() -> promise.findBreach(api));
            } catch (FailedCall e) {
                breach = Optional.of("the data cannot be read: " + e.getMessage());
                if (e.reason().equals("INTERNAL")) {
                    return breach;
                }
            }
            if (breach.isEmpty()
                    || System.nanoTime() - end > 0
                    || !round.nodes().stream().allMatch(Node::isAlive)) {
                return breach;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
