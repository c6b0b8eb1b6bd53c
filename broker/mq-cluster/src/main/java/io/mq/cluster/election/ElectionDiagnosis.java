package io.mq.cluster.election;

import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.core.file.FsyncLatency;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Collects evidence of what delays this node's heartbeats and votes, and explains repeated elections with it.
 *
 * <p>Confined to the maintenance thread, except for {@link #problem}.
 */
public final class ElectionDiagnosis {

    private static final Logger LOG = System.getLogger(ElectionDiagnosis.class.getName());

    private static final Duration THROTTLING_INTERVAL = Duration.ofSeconds(10);

    /** An event that preceded the last election by more than this has not caused it. */
    private static final Duration EVIDENCE_AGE_MAX = Duration.ofSeconds(30);

    /** Occasional throttling is normal under a CPU limit. */
    private static final int THROTTLED_PERCENT_MIN = 25;

    private static final String NO_EVIDENCE =
            "another node or the network, as this node has seen no pause or slow fsync; check the other nodes' health, then packet loss and latency";

    /** In order of precedence: a CPU limit also causes pauses, and a pause also lengthens an fsync. */
    private enum Cause {
        THROTTLING("this node's CPU limit, which throttled it in %d %% of the scheduling periods; raise the limit"),
        GARBAGE_COLLECTION("garbage collection, which paused this node for %d ms; give it more heap or CPU"),
        PAUSE(
                "an overloaded or suspended host, as this node did not run for %d ms; give it more CPU and avoid swapping"),
        DISK("this node's disk, on which an fsync took %d ms; use a faster disk");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    private record Evidence(long value, long nanos) {}

    private final ElectionTimeout timeout;
    private final long tickMillis;
    private final Supplier<CpuThrottling> throttling;
    private final LongSupplier gcMillis;
    private final LongSupplier nanoClock;
    private final Map<Cause, Evidence> evidence = new EnumMap<>(Cause.class);

    private Optional<CpuThrottling> lastThrottling = Optional.empty();
    private long throttlingNanos;

    /** When the last step ended. Empty during a step, which may wait for other nodes. */
    private OptionalLong idleNanos = OptionalLong.empty();

    private long idleGcMillis;
    private long pausedNanos;
    private volatile Optional<String> problem = Optional.empty();

    ElectionDiagnosis(
            ElectionTimeout timeout,
            long tickMillis,
            Supplier<CpuThrottling> throttling,
            LongSupplier gcMillis,
            LongSupplier nanoClock) {
        this.timeout = timeout;
        this.tickMillis = tickMillis;
        this.throttling = throttling;
        this.gcMillis = gcMillis;
        this.nanoClock = nanoClock;
        this.throttlingNanos = nanoClock.getAsLong();
        this.pausedNanos = throttlingNanos - timeout.max().toNanos();
    }

    /** @param tickMillis the planned pause between two steps */
    public static ElectionDiagnosis ofThisProcess(ElectionTimeout timeout, long tickMillis, LongSupplier nanoClock) {
        // ZGC and Shenandoah report their concurrent work as cycles, which pause nothing.
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toList();
        return new ElectionDiagnosis(
                timeout,
                tickMillis,
                () -> CpuThrottling.read(Path.of("/")),
                () -> collectors.stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum(),
                nanoClock);
    }

    public void beginStep(FsyncLatency disk) {
        long now = nanoClock.getAsLong();
        // Heartbeats are sent after half the timeout, so a delay of the other half can cause an election.
        long harmfulMillis = timeout.min().toMillis() / 2;
        long lateMillis = Duration.ofNanos(now - idleNanos.orElse(now)).toMillis() - tickMillis;
        idleNanos = OptionalLong.empty();
        if (lateMillis >= harmfulMillis) {
            boolean isGc = gcMillis.getAsLong() - idleGcMillis >= lateMillis / 2;
            evidence.put(isGc ? Cause.GARBAGE_COLLECTION : Cause.PAUSE, new Evidence(lateMillis, now));
            pausedNanos = now;
        }
        if (disk.current().toMillis() >= harmfulMillis) {
            evidence.put(Cause.DISK, new Evidence(disk.current().toMillis(), now));
        }
        if (now - throttlingNanos >= THROTTLING_INTERVAL.toNanos()) {
            CpuThrottling current = throttling.get();
            lastThrottling
                    .map(current::percentSince)
                    .filter(percent -> percent >= THROTTLED_PERCENT_MIN)
                    .ifPresent(percent -> evidence.put(Cause.THROTTLING, new Evidence(percent, now)));
            lastThrottling = Optional.of(current);
            throttlingNanos = now;
        }
    }

    /** Returns whether this process was paused so recently that a new term may be the result. */
    public boolean wasPaused() {
        return nanoClock.getAsLong() - pausedNanos < timeout.max().toNanos();
    }

    /** @param shards the time of the last election in each shard that has repeated ones */
    public void endStep(Map<String, Long> shards) {
        Optional<String> next = shards.isEmpty() ? Optional.empty() : Optional.of(explain(shards));
        if (problem.isEmpty()) {
            next.ifPresent(text -> LOG.log(Level.WARNING, text));
        }
        problem = next;
        idleGcMillis = gcMillis.getAsLong();
        idleNanos = OptionalLong.of(nanoClock.getAsLong());
    }

    private String explain(Map<String, Long> shards) {
        long electionNanos = Collections.max(shards.values());
        String cause = evidence.entrySet().stream()
                .filter(found -> electionNanos - found.getValue().nanos
                        < timeout.extend(EVIDENCE_AGE_MAX).toNanos())
                .findFirst()
                .map(found -> found.getKey().text.formatted(found.getValue().value))
                .orElse(NO_EVIDENCE);
        return "repeated elections in %s %s, at least %d in %d minutes: the likely cause is %s, or raise mq.cluster.election-timeout (now %dms) on all nodes"
                .formatted(
                        shards.size() == 1 ? "shard" : "shards",
                        String.join(", ", shards.keySet()),
                        ElectionHistory.REPEATED,
                        ElectionHistory.WINDOW.toMinutes(),
                        cause,
                        timeout.min().toMillis());
    }

    public Optional<String> problem() {
        return problem;
    }
}
