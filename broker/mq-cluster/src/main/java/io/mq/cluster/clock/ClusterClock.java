package io.mq.cluster.clock;

import io.mq.core.cluster.BrokerClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The cluster time. It runs on the monotonic clock, so a step of the system clock has no immediate effect. Each
 * comparison with other nodes moves it as little as necessary to match the median of the system clocks.
 *
 * <p>Two clocks that disagree have no median. The nodes then continue the time on which clocks last agreed. If there is
 * no such time, {@link #earliest} and {@link #latest} span both clocks.
 *
 * <p>Thread-safe. Reading the time takes no lock.
 */
public final class ClusterClock implements BrokerClock {

    /** Clocks agree within this distance. NTP keeps them much closer. */
    private static final long TOLERANCE_MICROS = 1_000_000;

    /** A response has the system time and the agreed time, each in microseconds since 1970. */
    private static final int RESPONSE_BYTES = 2 * Long.BYTES;

    private static final long NOT_AGREED = Long.MIN_VALUE;

    /** The clocks of one node. {@code agreed} is empty until the node has seen clocks agree. */
    record Reading(Offset system, Optional<Offset> agreed) {}

    /** The two middle clocks, which are the same if the number of clocks is odd. */
    private record Median(Offset lower, Offset upper) {

        static Median of(List<Offset> clocks) {
            return new Median(Offset.ranked(clocks, (clocks.size() - 1) / 2), Offset.ranked(clocks, clocks.size() / 2));
        }

        boolean isSplit() {
            return upper.min() - lower.max() > TOLERANCE_MICROS;
        }
    }

    private record Bound(LongSupplier micros) implements InstantSource {

        @Override
        public long millis() {
            return Math.floorDiv(micros.getAsLong(), 1000);
        }

        @Override
        public Instant instant() {
            return Instant.EPOCH.plus(micros.getAsLong(), ChronoUnit.MICROS);
        }
    }

    private final InstantSource system;
    private final LongSupplier nanoClock;
    private final long startNanos;

    /** The offsets of the earliest and the latest time. */
    private volatile Offset bounds;

    /** The last offset that was not in dispute. This field and the next are guarded by {@code this}. */
    private long offsetMicros;

    /** Whether the clocks of two nodes have supported {@link #offsetMicros}. */
    private boolean isAgreed;

    private volatile boolean isCompared;

    public ClusterClock(InstantSource system, LongSupplier nanoClock) {
        this.system = system;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
        this.offsetMicros = systemOffset().min();
        this.bounds = Offset.exactly(offsetMicros);
    }

    @Override
    public InstantSource earliest() {
        return new Bound(() -> monotonicMicros() + bounds.min());
    }

    @Override
    public InstantSource latest() {
        return new Bound(() -> monotonicMicros() + bounds.max());
    }

    long monotonicMicros() {
        return (nanoClock.getAsLong() - startNanos) / 1000;
    }

    private long systemMicros() {
        Instant now = system.instant();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
    }

    private Offset systemOffset() {
        long before = monotonicMicros();
        return Offset.measured(systemMicros(), before, monotonicMicros());
    }

    /** Returns the response to another node's request for the time. */
    public synchronized byte[] response() {
        return ByteBuffer.allocate(RESPONSE_BYTES)
                .putLong(systemMicros())
                .putLong(isAgreed ? monotonicMicros() + offsetMicros : NOT_AGREED)
                .array();
    }

    /** Decodes a response that has just arrived. Returns empty if it is incomplete, or too slow to confirm a clock. */
    Optional<Reading> read(byte[] response, long askedMicros) {
        long now = monotonicMicros();
        if (response.length < RESPONSE_BYTES || now - askedMicros > TOLERANCE_MICROS) {
            return Optional.empty();
        }
        ByteBuffer times = ByteBuffer.wrap(response);
        return Optional.of(new Reading(
                Offset.measured(times.getLong(), askedMicros, now),
                Optional.of(times.getLong())
                        .filter(agreed -> agreed != NOT_AGREED)
                        .map(agreed -> Offset.measured(agreed, askedMicros, now))));
    }

    /** Adjusts the time to the readings of the other nodes that have responded. */
    synchronized void compareWith(List<Reading> others) {
        if (others.isEmpty()) {
            if (!isCompared) {
                // Without a second opinion, a step may be either a fault or its correction.
                follow(Median.of(List.of(systemOffset(), Offset.exactly(offsetMicros))));
            }
            return;
        }
        Reading own =
                new Reading(systemOffset(), isAgreed ? Optional.of(Offset.exactly(offsetMicros)) : Optional.empty());
        List<Reading> all = Stream.concat(Stream.of(own), others.stream()).toList();
        List<Offset> agreed =
                all.stream().flatMap(node -> node.agreed().stream()).toList();
        Median median = Median.of(all.stream().map(Reading::system).toList());
        if (median.isSplit() && !agreed.isEmpty()) {
            median = Median.of(agreed);
        }
        follow(median);
        isAgreed |= !median.isSplit();
        isCompared = true;
    }

    /** Adopts the system clock, as the only node of a cluster must. */
    synchronized void followSystemClock() {
        follow(Median.of(List.of(systemOffset())));
        isAgreed = false;
    }

    private void follow(Median median) {
        if (median.isSplit()) {
            bounds = new Offset(median.lower().min(), median.upper().max());
            return;
        }
        offsetMicros = new Offset(median.lower().min(), median.upper().max()).nearestTo(offsetMicros);
        bounds = Offset.exactly(offsetMicros);
    }

    boolean isCompared() {
        return isCompared;
    }

    @Override
    public Duration skew() {
        return Duration.of(skewMicros(bounds), ChronoUnit.MICROS);
    }

    private long skewMicros(Offset time) {
        Offset own = systemOffset();
        long fromEarliest = own.nearestTo(time.min()) - time.min();
        long fromLatest = own.nearestTo(time.max()) - time.max();
        return Math.abs(fromEarliest) > Math.abs(fromLatest) ? fromEarliest : fromLatest;
    }

    @Override
    public Optional<String> problem() {
        Offset time = bounds;
        if (time.min() < time.max()) {
            String text = isCompared
                    ? "the nodes' clocks differ by %d s, and no majority decides between them, so expiry can be late, and scheduled messages early or late; synchronize the clocks, or start the missing nodes"
                    : "this node's clock has jumped by %d s, and no other node confirms the time, so expiry can be late, and scheduled messages early or late; correct the clock, or restart the node if its clock is right";
            return Optional.of(text.formatted(seconds(time.max() - time.min())));
        }
        long skew = skewMicros(time);
        return Math.abs(skew) <= TOLERANCE_MICROS
                ? Optional.empty()
                : Optional.of(
                        "this node's clock is %d s %s the cluster time, which the node uses instead; synchronize the clock, for example with NTP"
                                .formatted(seconds(skew), skew > 0 ? "ahead of" : "behind"));
    }

    private static long seconds(long micros) {
        return Math.round(Math.abs(micros) / 1e6);
    }
}
