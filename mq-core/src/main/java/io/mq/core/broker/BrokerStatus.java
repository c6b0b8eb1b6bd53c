package io.mq.core.broker;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Delivery;
import io.mq.core.cluster.ClusterFigures;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.queue.Queues;
import io.mq.core.storage.DataDirectory;
import io.mq.core.storage.Scrubber;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * How the broker is and what it has done, for health checks, metrics and people.
 *
 * <p>Safe for use by any thread.
 */
public final class BrokerStatus {

    /** A checkpoint that is this many intervals late is a problem. */
    private static final int LATE_CHECKPOINTS = 10;

    private static final String DAMAGED_REPLICA =
            "the other nodes have what is damaged here: start this one with an empty data directory, and it fetches everything from them";

    private final BrokerConfig config;
    private final DataDirectory directory;
    private final Shards shards;
    private final Subscriptions subscriptions;
    private final Queues queues;
    private final DiskSpace diskSpace;
    private final Figures figures;
    private final Damage damage;
    private final Scrubber scrubber;
    private final SealKeeper seals;
    private final Optional<ClusterSeat> seat;

    private final String version = Version.current();

    private final List<Supplier<List<String>>> others = new CopyOnWriteArrayList<>();

    private final List<String> warnings = new CopyOnWriteArrayList<>();

    private volatile boolean isClosing;
    private volatile List<InetSocketAddress> grpcAddresses = List.of();

    BrokerStatus(
            BrokerConfig config,
            DataDirectory directory,
            Shards shards,
            Subscriptions subscriptions,
            Queues queues,
            DiskSpace diskSpace,
            Figures figures,
            Damage damage,
            Scrubber scrubber,
            SealKeeper seals,
            Optional<ClusterSeat> seat) {
        this.config = config;
        this.directory = directory;
        this.shards = shards;
        this.subscriptions = subscriptions;
        this.queues = queues;
        this.diskSpace = diskSpace;
        this.figures = figures;
        this.damage = damage;
        this.scrubber = scrubber;
        this.seals = seals;
        this.seat = seat;
    }

    void closing() {
        isClosing = true;
    }

    /** Looks at everything that can go wrong; cheap enough to be called often. */
    public BrokerHealth health() {
        List<String> problems = new ArrayList<>();
        boolean isLive = shards.all().stream().allMatch(shard -> shard.journal().isHealthy());
        if (!isLive) {
            problems.add("the journal has failed; restart mq, which verifies all files");
        }
        if (isClosing) {
            problems.add("shutting down");
        }
        if (diskSpace.isFull()) {
            problems.add("the disk is full: %d bytes are free, publishing is refused below %d"
                    .formatted(diskSpace.usableBytes(), config.freeBytesMin()));
        }
        checkpointProblem(problems);
        problems.addAll(queues.problems());
        damage.reports().forEach(report -> problems.add("stored messages are damaged: " + report));
        if (damages() > 0 && seat.isPresent()) {
            problems.add(DAMAGED_REPLICA);
        }
        EncryptionStatus encryption = encryption();
        problems.addAll(encryption.problems());
        List<String> apart = seat.map(ClusterSeat::problems).orElse(List.of());
        problems.addAll(apart);
        others.forEach(source -> problems.addAll(source.get()));
        return new BrokerHealth(isLive, isLive && !isClosing && !encryption.isAwaited() && apart.isEmpty(), problems);
    }

    /**
     * Adds what is wrong in the node but not with the broker, which stays ready.
     *
     * @param source is asked often, by any thread
     */
    public void addProblemsOf(Supplier<List<String>> source) {
        others.add(source);
    }

    /** Says what is no problem today, and may become one: health stays as it is. */
    public void warn(String text) {
        warnings.add(text);
    }

    /** In sentences, with the next step in each. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void checkpointProblem(List<String> problems) {
        for (Shard shard : shards.all()) {
            shard.data()
                    .checkpointer()
                    .lastFailure()
                    .ifPresent(e -> problems.add("checkpoints fail: " + e.getMessage()));
        }
        Duration late = config.upkeep().checkpointInterval().multipliedBy(LATE_CHECKPOINTS);
        if (checkpointAge().compareTo(late) > 0) {
            problems.add(
                    "the last checkpoint is %d s old".formatted(checkpointAge().toSeconds()));
        }
    }

    public String nodeId() {
        return seat.map(ClusterSeat::nodeId).orElseGet(directory::nodeId);
    }

    /** This node as it would describe itself to a cluster. */
    ClusterDescription.Node asNode() {
        return new ClusterDescription.Node(
                new NodeAddresses(nodeId(), "", ""),
                true,
                false,
                version,
                OptionalLong.of(usableDiskBytes()),
                Optional.of(delivery()),
                health().problems());
    }

    /** Where this node listens for gRPC; empty before it does. */
    public List<InetSocketAddress> grpcAddresses() {
        return grpcAddresses;
    }

    public void servesGrpcAt(List<InetSocketAddress> addresses) {
        grpcAddresses = List.copyOf(addresses);
    }

    /** The version of mq. */
    public String version() {
        return version;
    }

    /** What this node keeps to, for the sake of older versions: see {@link io.mq.core.command.Levels}. */
    public int featureLevel() {
        return shards.catalog().state().level().level();
    }

    public Path dataDirectory() {
        return directory.root();
    }

    /** What the last start had to make up for. */
    public RecoverySummary recovery() {
        return shards.all().stream()
                .map(shard -> shard.data().recovery())
                .reduce(RecoverySummary::plus)
                .orElseThrow();
    }

    /** The age of the oldest of the shards' last checkpoints. */
    public Duration checkpointAge() {
        return Duration.ofNanos(shards.all().stream()
                .mapToLong(shard -> shard.data().checkpointer().ageNanos())
                .max()
                .orElseThrow());
    }

    /** Journal bytes that a restart would have to replay now. */
    public long replayableJournalBytes() {
        return shards.all().stream()
                .mapToLong(shard -> shard.data().checkpointer().uncoveredBytes(shard.journal()))
                .sum();
    }

    public long usableDiskBytes() {
        return diskSpace.usableBytes();
    }

    public boolean isDiskFull() {
        return diskSpace.isFull();
    }

    /** Producers with a number that are remembered. */
    public int producers() {
        return shards.catalog().state().producers().size();
    }

    /** Open subscriptions. */
    public int subscriptions() {
        return subscriptions.count() + queues.dispatchers().count();
    }

    /** What this node does for consumers. */
    public Delivery delivery() {
        return new Delivery(subscriptions(), Math.round(figures.deliveredPerSecond()));
    }

    /** Places at which stored bytes were found damaged since the start. */
    public int damages() {
        return damage.reports().size();
    }

    /** How often everything stored has been re-read and checked since the start. */
    public long scrubPasses() {
        return scrubber.passes();
    }

    public EncryptionStatus encryption() {
        return seals.status();
    }

    /** This node's part in its cluster; empty where it belongs to none. */
    public Optional<ClusterFigures> cluster() {
        return seat.map(ClusterSeat::figures);
    }

    public Figures figures() {
        return figures;
    }
}
