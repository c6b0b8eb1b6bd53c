package io.mq.system.chaos.fault;

import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Network;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.StuckException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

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

    private final Cluster cluster;
    private final Network network;
    private final List<FaultKind> kinds;
    private final Random random;

    /**
     * The kinds of fault that are still to be drawn. The list is refilled and shuffled when it is empty, so all kinds
     * are equally frequent.
     */
    private final List<FaultKind> left = new ArrayList<>();

    public FaultGenerator(Cluster cluster, List<FaultKind> kinds, Random random) {
        this.cluster = cluster;
        this.network = cluster.network();
        this.kinds = kinds;
        this.random = random;
    }

    public Fault next() {
        if (left.isEmpty()) {
            left.addAll(kinds);
            Collections.shuffle(left, random);
        }
        FaultKind kind = left.remove(left.size() - 1);
        Optional<Node> leader = cluster.leader();
        return switch (kind) {
            case KILL -> kill(kind, any(), leader);
            case KILL_LEADER -> kill(kind, leader.orElseGet(this::any), leader);
            case KILL_COORDINATOR -> kill(kind, cluster.coordinator().orElseGet(this::any), leader);
            case KILL_ALL -> killAll();
            case PAUSE -> pause(leaderOrAny(leader), leader);
            case STOP -> stop(leaderOrAny(leader), leader);
            case ROLL -> roll();
            case LOSE_DATA -> loseData(any(), leader);
            case FULL_DISK -> fullDisk(leaderOrAny(leader), leader);
            case CUT -> cut(leaderOrAny(leader), leader);
            case CUT_ONE_WAY -> cutOneWay(leaderOrAny(leader), leader);
            case CUT_PAIR -> cutPair(leaderOrAny(leader), leader);
            case SLOW -> slow(leaderOrAny(leader), leader);
        };
    }

    private Fault kill(FaultKind kind, Node victim, Optional<Node> leader) {
        return fault(kind, List.of(victim), leader, victim::kill, downMillis(), () -> cluster.start(victim));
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

    private Fault pause(Node victim, Optional<Node> leader) {
        return fault(FaultKind.PAUSE, List.of(victim), leader, victim::pause, (int) PAUSE.toMillis(), victim::resume);
    }

    private Fault stop(Node victim, Optional<Node> leader) {
        return fault(
                FaultKind.STOP, List.of(victim), leader, () -> stop(victim), downMillis(), () -> cluster.start(victim));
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
        var unused = victim.stop(STOP_TIMEOUT);
    }

    private Fault loseData(Node victim, Optional<Node> leader) {
        return fault(
                FaultKind.LOSE_DATA,
                List.of(victim),
                leader,
                () -> {
                    victim.kill();
                    victim.loseData();
                },
                downMillis(),
                () -> cluster.start(victim));
    }

    /** Fills a node's disk twice, to take the space that the node releases from its reserve. */
    private Fault fullDisk(Node victim, Optional<Node> leader) {
        return fault(
                FaultKind.FULL_DISK,
                List.of(victim),
                leader,
                () -> {
                    victim.disk().fill();
                    Thread.sleep(1_000);
                    victim.disk().fill();
                },
                cutMillis(),
                () -> victim.disk().removeFiller());
    }

    private Fault cut(Node victim, Optional<Node> leader) {
        return fault(
                FaultKind.CUT,
                List.of(victim),
                leader,
                () -> network.isolate(victim.number()),
                cutMillis(),
                network::repair);
    }

    private Fault cutOneWay(Node victim, Optional<Node> leader) {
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
                leader,
                () -> {
                    for (Node other : unreached) {
                        network.drop(victim.number(), other.number());
                    }
                },
                cutMillis(),
                network::repair);
    }

    private Fault cutPair(Node victim, Optional<Node> leader) {
        Node other = others(victim).get(0);
        return fault(
                FaultKind.CUT_PAIR,
                List.of(victim, other),
                leader,
                () -> {
                    network.drop(victim.number(), other.number());
                    network.drop(other.number(), victim.number());
                },
                cutMillis(),
                network::repair);
    }

    private Fault slow(Node victim, Optional<Node> leader) {
        return fault(
                FaultKind.SLOW,
                List.of(victim),
                leader,
                () -> network.slow(victim.number()),
                cutMillis(),
                network::repair);
    }

    private Fault fault(
            FaultKind kind,
            List<Node> victims,
            Optional<Node> leader,
            Fault.Step inject,
            int durationMillis,
            Fault.Step repair) {
        return new Fault(kind, victims, role(victims, leader), inject, Duration.ofMillis(durationMillis), repair);
    }

    private String role(List<Node> victims, Optional<Node> leader) {
        boolean leads = leader.filter(victims::contains).isPresent();
        boolean coordinates = cluster.coordinator().filter(victims::contains).isPresent();
        if (leads) {
            return coordinates ? "both" : "leader";
        }
        return coordinates ? "coordinator" : "follower";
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
