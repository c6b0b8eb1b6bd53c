package io.mq.cluster.clock;

import io.mq.cluster.clock.ClusterClock.Reading;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Asks the other nodes for their time, adjusts the {@link ClusterClock}, and logs skew.
 *
 * <p>Non-blocking. Confined to one thread, except for {@link #isSet}.
 */
public final class ClockMonitor {

    private static final Logger LOG = System.getLogger(ClockMonitor.class.getName());

    /** Keeps a node that hangs from delaying the next comparison. */
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    private static final long INTERVAL_MICROS = 1_000_000;

    /** How long the first comparison may keep a node from serving. Separate views merge within three seconds. */
    private static final long WAIT_MICROS_MAX = 10_000_000;

    private final ClusterClock clock;
    private final BiFunction<String, Duration, CompletableFuture<byte[]>> ask;

    /** For each shard, whether this node is its leader and only replica. */
    private final Map<String, Boolean> isOnlyReplica = new HashMap<>();

    private CompletableFuture<Void> comparison = CompletableFuture.completedFuture(null);
    private List<String> asked = List.of();
    private long askedMicros;
    private boolean seesOthers;
    private OptionalLong firstLeaderMicros = OptionalLong.empty();
    private boolean isProblemLogged;

    /** Whether the node has stopped waiting for its first comparison. */
    private volatile boolean isWaitOver;

    /** @param ask requests a node's {@link ClusterClock#response}, and fails after the timeout */
    public ClockMonitor(ClusterClock clock, BiFunction<String, Duration, CompletableFuture<byte[]>> ask) {
        this.clock = clock;
        this.ask = ask;
    }

    /** Starts a comparison with the other reachable nodes, given by their ids, if one is due. */
    public void step(List<String> others) {
        seesOthers = !others.isEmpty();
        long now = clock.monotonicMicros();
        boolean isDue = !clock.isCompared() || !others.equals(asked) || now - askedMicros >= INTERVAL_MICROS;
        if (isAlone()) {
            clock.followSystemClock();
        } else if (isDue && comparison.isDone()) {
            asked = others;
            askedMicros = now;
            comparison = compareWith(others);
        }
        logChange();
    }

    private boolean isAlone() {
        return !seesOthers && !isOnlyReplica.isEmpty() && !isOnlyReplica.containsValue(false);
    }

    private CompletableFuture<Void> compareWith(List<String> others) {
        List<CompletableFuture<Optional<Reading>>> readings =
                others.stream().map(this::read).toList();
        return CompletableFuture.allOf(readings.toArray(CompletableFuture[]::new))
                .thenRun(() -> clock.compareWith(
                        readings.stream().flatMap(each -> each.join().stream()).toList()));
    }

    private CompletableFuture<Optional<Reading>> read(String nodeId) {
        long before = clock.monotonicMicros();
        return ask.apply(nodeId, ASK_TIMEOUT)
                .handle((response, failure) -> failure == null ? clock.read(response, before) : Optional.empty());
    }

    private void logChange() {
        Optional<String> problem = clock.problem();
        if (problem.isPresent() && !isProblemLogged) {
            LOG.log(Level.WARNING, "Clock skew: {0}", problem.get());
        } else if (problem.isEmpty() && isProblemLogged) {
            LOG.log(Level.INFO, "The clock of this node matches the cluster time again");
        }
        isProblemLogged = problem.isPresent();
    }

    /**
     * Notes that a shard has a leader, so that this node could serve it.
     *
     * @param leadsAlone whether this node is the shard's leader and only replica
     */
    public void sawLeader(String shard, boolean leadsAlone) {
        isOnlyReplica.put(shard, leadsAlone);
        long now = clock.monotonicMicros();
        if (firstLeaderMicros.isEmpty()) {
            firstLeaderMicros = OptionalLong.of(now);
        }
        if (isAlone()) {
            isWaitOver = true;
        } else if (!isSet() && now - firstLeaderMicros.getAsLong() >= WAIT_MICROS_MAX) {
            LOG.log(Level.WARNING, "No other node has reported its time, so this node relies on its own clock");
            isWaitOver = true;
        }
    }

    /** Returns whether the node may act on the time, because it has compared its clock or cannot do so. */
    public boolean isSet() {
        return isWaitOver || clock.isCompared();
    }
}
