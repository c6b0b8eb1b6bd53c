package io.mq.system.chaos.fault;

import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Network;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.StuckException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** Chooses the next fault and its victims at random. */
public final class FaultGenerator {

    /**
     * How long a node is suspended. This is long enough for the other nodes to elect a leader and to remove the node
     * from the membership view.
     */
    private static final Duration PAUSE = Duration.ofSeconds(6);

    /** The longest time until a killed node is started again. */
    private static final int DOWN_MILLIS_MAX = 4000;

    /**
     * Network faults last a random time from this minimum to {@code CUT_MILLIS_MAX}. Some therefore end before the
     * cluster's failure detection timeout of 4 s, and others after it.
     */
    private static final int CUT_MILLIS_MIN = 1500;

    private static final int CUT_MILLIS_MAX = 9000;

    /** How long to wait for a graceful stop, which includes writing a final checkpoint. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /** The fsync time of a disk that is too slow for a leader. */
    public static final Duration SLOW_FSYNC = Duration.ofSeconds(2);

    /** Just above the default of {@code mq.storage.slow-fsync}, so that every node considers stepping aside. */
    private static final Duration MODERATE_FSYNC = Duration.ofMillis(1100);

    /** Longer than the 5 s between two leadership transfers, so that bouncing would show. */
    private static final Duration ALL_DISKS_SLOW = Duration.ofSeconds(8);

    private static final Duration SKEW = Duration.ofHours(2);

    /** Long enough for several runs of retention. */
    private static final int SKEW_MILLIS = 2000;

    /** How long a node with a new address may take to become ready, once it has started. */
    private static final Duration REJOIN_LIMIT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 200;

    private final Cluster cluster;
    private final int shards;
    private final Network network;
    private final List<FaultKind> kinds;
    private final Random random;

    /**
     * The kinds of fault that are still to be drawn. The list is refilled and shuffled when it is empty, so all kinds
     * are equally frequent.
     */
    private final List<FaultKind> left = new ArrayList<>();

    public FaultGenerator(Cluster cluster, int shards, List<FaultKind> kinds, Random random) {
        this.cluster = cluster;
        this.shards = shards;
        this.network = cluster.network();
        this.kinds = kinds;
        this.random = random;
    }

    public Fault next() throws InterruptedException, StuckException {
        if (left.isEmpty()) {
            left.addAll(kinds);
            Collections.shuffle(left, random);
        }
        FaultKind kind = left.removeLast();
        Optional<Node> leader = cluster.leader();
        return switch (kind) {
            case KILL -> kill(kind, any());
            case KILL_LEADER -> kill(kind, leader.orElseGet(this::any));
            case KILL_COORDINATOR -> kill(kind, cluster.coordinator().orElseGet(this::any));
            case KILL_ALL -> killAll();
            case PAUSE -> pause(leaderOrAny(leader));
            case STOP -> stopAndStart(leaderOrAny(leader));
            case ROLL -> roll();
            case LOSE_DATA -> loseData(any());
            case FULL_DISK -> fullDisk(leaderOrAny(leader));
            case CUT -> cut(leaderOrAny(leader));
            case CUT_ONE_WAY -> cutOneWay(leaderOrAny(leader));
            case CUT_PAIR -> cutPair(leaderOrAny(leader));
            case SLOW -> slow(leaderOrAny(leader));
            case HUNG_DISK_LEADER -> hungDisk(kind, leader.orElseGet(this::any));
            case HUNG_DISK_FOLLOWER -> hungDisk(kind, follower(leader.orElseGet(this::any)));
            case SLOW_DISK_LEADER -> slowDisk(leader.orElseGet(this::any));
            case SLOW_DISK_ALL -> slowDisks();
            case CLOCK_AHEAD -> skew(kind, leader.orElseGet(this::any), SKEW);
            case CLOCK_BEHIND -> skew(kind, leader.orElseGet(this::any), SKEW.negated());
            case NEW_ADDRESS -> newAddress(leaderOrAny(leader));
            case ROLLBACK -> Rollback.choose(cluster, random).underSameLeader();
            case ROLLBACK_NO_LEADER -> Rollback.choose(cluster, random).withoutLeader();
        };
    }

    private Fault kill(FaultKind kind, Node victim) {
        return fault(kind, List.of(victim), victim::kill, downMillis(), () -> cluster.start(victim));
    }

    private Fault killAll() {
        return new Fault(
                FaultKind.KILL_ALL,
                cluster.nodes(),
                "all",
                () -> cluster.nodes().forEach(Node::kill),
                Duration.ofMillis(downMillis()),
                () -> {
                    for (Node node : cluster.nodes()) {
                        cluster.start(node);
                    }
                });
    }

    private Fault pause(Node victim) {
        return fault(FaultKind.PAUSE, List.of(victim), victim::pause, (int) PAUSE.toMillis(), victim::resume);
    }

    private Fault stopAndStart(Node victim) {
        return fault(FaultKind.STOP, List.of(victim), () -> stop(victim), downMillis(), () -> cluster.start(victim));
    }

    private Fault roll() {
        return new Fault(
                FaultKind.ROLL,
                cluster.nodes(),
                "all",
                () -> {
                    for (Node node : cluster.nodes()) {
                        restart(cluster, node);
                    }
                },
                Duration.ZERO,
                () -> {});
    }

    /** Performs one step of a rolling restart. */
    static void restart(Cluster cluster, Node node) throws IOException, InterruptedException, StuckException {
        stop(node);
        cluster.start(node);
        cluster.awaitReady(Fault.READY_LIMIT);
    }

    /**
     * Stops a node with SIGTERM. A nonzero exit status is ignored: a node halts abruptly if its shutdown takes too
     * long, and the cluster must tolerate that like any other fault.
     */
    static void stop(Node victim) throws StuckException, InterruptedException {
        var _ = victim.stop(STOP_TIMEOUT);
    }

    private Fault loseData(Node victim) {
        return fault(
                FaultKind.LOSE_DATA,
                List.of(victim),
                () -> {
                    victim.kill();
                    victim.loseData();
                },
                downMillis(),
                () -> cluster.start(victim));
    }

    /** Fills a node's disk twice, to take the space that the node releases from its reserve. */
    private Fault fullDisk(Node victim) {
        return fault(
                FaultKind.FULL_DISK,
                List.of(victim),
                () -> {
                    victim.disk().fill();
                    Thread.sleep(1_000);
                    victim.disk().fill();
                },
                cutMillis(),
                () -> victim.disk().removeFiller());
    }

    private Fault cut(Node victim) {
        return fault(
                FaultKind.CUT, List.of(victim), () -> network.isolate(victim.number()), cutMillis(), network::repair);
    }

    private Fault cutOneWay(Node victim) {
        List<Node> others = others(victim);
        List<Node> unreached = random.nextBoolean() ? others : others.subList(0, 1);
        List<Node> victims = new ArrayList<>(List.of(victim));
        if (unreached.size() < others.size()) {
            // Only one node stops receiving the victim's traffic, so the victim still reaches a majority and may remain
            // leader. The cut-off node then has no leader and cannot serve clients, so count it as a victim too.
            victims.addAll(unreached);
        }
        return fault(
                FaultKind.CUT_ONE_WAY,
                victims,
                () -> {
                    for (Node other : unreached) {
                        network.drop(victim.number(), other.number());
                    }
                },
                cutMillis(),
                network::repair);
    }

    private Fault cutPair(Node victim) {
        Node other = others(victim).get(0);
        return fault(
                FaultKind.CUT_PAIR,
                List.of(victim, other),
                () -> {
                    network.drop(victim.number(), other.number());
                    network.drop(other.number(), victim.number());
                },
                cutMillis(),
                network::repair);
    }

    private Fault slow(Node victim) {
        return fault(
                FaultKind.SLOW, List.of(victim), () -> network.slow(victim.number()), cutMillis(), network::repair);
    }

    private Fault hungDisk(FaultKind kind, Node victim) {
        return fault(kind, List.of(victim), victim.shim()::hangFsync, 0, victim.shim()::repair);
    }

    private Fault slowDisk(Node victim) {
        return fault(
                FaultKind.SLOW_DISK_LEADER,
                List.of(victim),
                () -> victim.shim().delayFsync(SLOW_FSYNC),
                (int) SLOW_FSYNC.toMillis(),
                victim.shim()::repair);
    }

    private Fault slowDisks() {
        return new Fault(
                FaultKind.SLOW_DISK_ALL,
                cluster.nodes(),
                "all",
                () -> delayAllDisks(MODERATE_FSYNC),
                ALL_DISKS_SLOW,
                () -> delayAllDisks(Duration.ZERO));
    }

    private void delayAllDisks(Duration delay) throws IOException {
        for (Node node : cluster.nodes()) {
            node.shim().delayFsync(delay);
        }
    }

    private Fault skew(FaultKind kind, Node victim, Duration offset) {
        return fault(kind, List.of(victim), () -> victim.shim().shiftClock(offset), SKEW_MILLIS, victim.shim()::repair);
    }

    /** The restart is part of the injection, so that progress is checked while the other nodes adopt the address. */
    private Fault newAddress(Node victim) {
        return fault(FaultKind.NEW_ADDRESS, List.of(victim), () -> move(victim), 0, () -> {});
    }

    private void move(Node victim) throws IOException, InterruptedException, StuckException {
        stop(victim);
        cluster.changeClusterAddress(victim);
        cluster.start(victim);
        awaitLive(victim);
        cluster.awaitReady(REJOIN_LIMIT);
    }

    /** Waits until a launched node has started or exited. The caller's next wait for readiness reports a failure. */
    static void awaitLive(Node node) throws InterruptedException {
        long end = System.nanoTime() + Fault.READY_LIMIT.toNanos();
        while (node.isAlive() && !node.isLive() && System.nanoTime() - end < 0) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Fault fault(FaultKind kind, List<Node> victims, Fault.Step inject, int durationMillis, Fault.Step repair) {
        return new Fault(kind, victims, role(victims), inject, Duration.ofMillis(durationMillis), repair);
    }

    private String role(List<Node> victims) {
        boolean leads = !Collections.disjoint(leaders(), victims);
        boolean coordinates = cluster.coordinator().filter(victims::contains).isPresent();
        if (leads) {
            return coordinates ? "both" : "leader";
        }
        return coordinates ? "coordinator" : "follower";
    }

    /** Returns each node once for every shard that it leads. */
    private List<Node> leaders() {
        return IntStream.range(0, shards)
                .mapToObj(cluster::leader)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the node that leads the fewest shards, apart from the given one. */
    private Node follower(Node leader) {
        List<Node> leaders = leaders();
        return Collections.min(others(leader), Comparator.comparingInt(node -> Collections.frequency(leaders, node)));
    }

    private Node any() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    /** Returns the leader half of the time, and otherwise a random node. */
    private Node leaderOrAny(Optional<Node> leader) {
        Node any = any();
        return random.nextBoolean() ? leader.orElse(any) : any;
    }

    /** Returns the other nodes in random order. */
    private List<Node> others(Node node) {
        List<Node> others = new ArrayList<>(cluster.nodes());
        others.remove(node);
        Collections.shuffle(others, random);
        return others;
    }

    private int downMillis() {
        return random.nextInt(DOWN_MILLIS_MAX);
    }

    private int cutMillis() {
        return random.nextInt(CUT_MILLIS_MIN, CUT_MILLIS_MAX);
    }
}
