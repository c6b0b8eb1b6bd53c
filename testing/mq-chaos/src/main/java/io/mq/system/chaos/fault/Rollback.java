package io.mq.system.chaos.fault;

import com.google.gson.Gson;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.StuckException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Restarts a voter of shard 0 from an older copy of its data, as after the rollback of a virtual machine. */
final class Rollback {

    /** How long the node runs on after the copy. Its peers need about 3 s to learn that it has got further. */
    private static final Duration COPY_AGE = Duration.ofSeconds(6);

    /** After this time, leaders no longer fill a suspended node's socket buffers, so it misses their writes. */
    private static final Duration ABSENCE = Duration.ofSeconds(8);

    /** The time in which the two nodes that lack acknowledged writes could elect one of themselves. */
    private static final Duration LEADERLESS = Duration.ofSeconds(10);

    private static final Duration REJOIN_LIMIT = Duration.ofMinutes(3);
    private static final int FOLLOWERS_MIN = 2;
    private static final long POLL_MILLIS = 500;

    private final Cluster cluster;
    private final Node leader;
    private final Node victim;
    private final Node third;

    private record Description(List<Shard> shards) {}

    private record Replica(String nodeId, String role) {}

    private record Shard(List<Replica> replicas) {

        List<Node> nodes(Cluster cluster, String role) {
            return cluster.nodes().stream()
                    .filter(node -> replicas.contains(new Replica(node.id(), role)))
                    .toList();
        }

        boolean hasAllVoters(Cluster cluster) {
            return !nodes(cluster, "LEADER").isEmpty()
                    && nodes(cluster, "FOLLOWER").size() >= FOLLOWERS_MIN;
        }
    }

    private Rollback(Cluster cluster, Node leader, Node victim, Node third) {
        this.cluster = cluster;
        this.leader = leader;
        this.victim = victim;
        this.third = third;
    }

    static boolean isPossible() {
        return Files.isDirectory(Path.of("/proc/self/task"));
    }

    static Rollback choose(Cluster cluster, Random random) throws InterruptedException, StuckException {
        Shard shard = awaitVoters(cluster, cluster.nodes().get(0));
        List<Node> followers = new ArrayList<>(shard.nodes(cluster, "FOLLOWER"));
        Collections.shuffle(followers, random);
        return new Rollback(cluster, shard.nodes(cluster, "LEADER").get(0), followers.get(0), followers.get(1));
    }

    Fault underSameLeader() {
        Fault.Step inject = () -> {
            copy();
            rollBack();
        };
        Fault.Step repair = () -> {
            cluster.start(victim);
            awaitRejoined();
        };
        return new Fault(FaultKind.ROLLBACK, List.of(victim), "follower", inject, Duration.ZERO, repair);
    }

    /**
     * The progress check between injection and repair makes every shard acknowledge writes that the third voter misses.
     * The rollback itself is part of the repair, because nothing can make progress until the leader is back.
     */
    Fault withoutLeader() {
        Fault.Step inject = () -> {
            copy();
            third.pause();
        };
        Fault.Step repair = () -> {
            leader.pause();
            rollBack();
            third.resume();
            cluster.start(victim);
            FaultGenerator.awaitLive(victim);
            Thread.sleep(LEADERLESS);
            leader.resume();
            awaitRejoined();
        };
        return new Fault(FaultKind.ROLLBACK_NO_LEADER, List.of(victim, third), "follower", inject, ABSENCE, repair);
    }

    private void copy() throws IOException, InterruptedException {
        victim.copyData();
        Thread.sleep(COPY_AGE);
    }

    private void rollBack() throws IOException {
        victim.kill();
        victim.rollBackData();
    }

    private void awaitRejoined() throws InterruptedException, StuckException {
        FaultGenerator.awaitLive(victim);
        cluster.awaitReady(REJOIN_LIMIT);
        var _ = awaitVoters(cluster, victim);
    }

    /** Waits until every shard can afford to lose a voter, and returns shard 0. */
    private static Shard awaitVoters(Cluster cluster, Node asked) throws InterruptedException, StuckException {
        long end = System.nanoTime() + REJOIN_LIMIT.toNanos();
        String response;
        do {
            try {
                response = asked.rest("GET", "cluster", "");
                List<Shard> shards =
                        new Gson().fromJson(response, Description.class).shards();
                if (!shards.isEmpty() && shards.stream().allMatch(shard -> shard.hasAllVoters(cluster))) {
                    return shards.get(0);
                }
            } catch (IOException e) {
                response = e.toString();
            }
            Thread.sleep(POLL_MILLIS);
        } while (System.nanoTime() - end < 0);
        throw cluster.stuck(
                "not every shard has a leader and two followers after %s: %s".formatted(REJOIN_LIMIT, response));
    }
}
