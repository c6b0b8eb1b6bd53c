package io.mq.core.capacity;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A limit that clients can keep full. It creates the errors for refused clients, and so knows when to report itself: as a
 * warning from 80 %, and as a health problem while it refuses. Only reports name the largest user, because a refused
 * client may not be allowed to know that name.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Capacity {

    private static final Logger LOG = System.getLogger(Capacity.class.getName());

    private static final double WARNING_RATIO = 0.8;

    /** Lower than {@link #WARNING_RATIO}, so that a usage near that ratio does not flood the log. */
    private static final double WARNING_END_RATIO = 0.75;

    /** Below this ratio, the cause of a refusal was the request's size or a short burst. */
    private static final double PROBLEM_RATIO = 0.5;

    /** From this ratio, a problem lasts until there is more room, even if the refused clients have given up. */
    private static final double FULL_RATIO = 0.95;

    /** For how many samples a refusal is a problem below {@link #FULL_RATIO}. */
    private static final int REFUSAL_SAMPLES = 60;

    /**
     * The words in which a limit reports itself.
     *
     * @param name the setting or memory share, followed by {@code /part} for a part of it
     * @param unit what is counted, in the plural
     * @param remedy what the operator can do, in the imperative
     */
    public record Description(String name, String unit, String remedy) {}

    enum Status {
        NORMAL,
        WARNING,
        PROBLEM
    }

    record Report(Status status, double ratio, String text) {}

    private final Description description;
    private final Supplier<Fill> fill;
    private final Supplier<Stream<Holder>> holders;
    private final LongAdder refusals = new LongAdder();

    private volatile Report report = new Report(Status.NORMAL, 0, "");
    private volatile int burstSamples;

    // Guarded by this.
    private long sampledRefusals;
    private long freeAtRefusal;
    private long samplesSinceRefusal;
    private long abnormalSamples;
    private boolean isRefusing;

    Capacity(Description description, Supplier<Fill> fill, Supplier<Stream<Holder>> holders) {
        this.description = description;
        this.fill = fill;
        this.holders = holders;
    }

    /** Describes a limit that a setting raises. */
    public static Description ofSetting(String name, String unit, String advice) {
        return new Description(name, unit, advice + " or raise " + withoutPart(name));
    }

    private static String withoutPart(String name) {
        return name.split("/", 2)[0];
    }

    /** Reports only a condition that outlasts the given time. For limits that normal bursts of traffic fill. */
    public void tolerateBursts(Duration time) {
        burstSamples = Math.toIntExact(time.dividedBy(Capacities.SAMPLE_INTERVAL));
    }

    public String name() {
        return description.name();
    }

    /** Returns the used fraction at the last sample. */
    public double ratio() {
        return report.ratio();
    }

    public boolean isRefusing() {
        return report.status() == Status.PROBLEM;
    }

    /** Counts a refusal that needs no error from this class, such as a closed connection. */
    public void countRefusal() {
        refusals.increment();
    }

    /** Counts a refusal, and returns its error, which adds the remedy to the cause. */
    public BrokerException refusal(Reason reason, String cause, long max) {
        countRefusal();
        return BrokerException.of(
                reason,
                cause + "; " + description.remedy(),
                Map.of("limit", withoutPart(name()), "max", Long.toString(max)));
    }

    /** Like {@link #refusal}, for an addition such as "another topic". */
    public BrokerException exceededBy(String addition, long max) {
        return refusal(Reason.LIMIT_REACHED, "%s would exceed the limit of %d".formatted(addition, max), max);
    }

    /** Like {@link #refusal}, for a limit on open requests or connections, which the client may soon retry. */
    public BrokerException busy(long max) {
        String cause =
                "this node already has %d %s, which is the limit '%s'".formatted(max, description.unit(), name());
        return refusal(Reason.BROKER_BUSY, cause, max).retryAfter(Duration.ofSeconds(1));
    }

    Report report() {
        return report;
    }

    synchronized void sample() {
        Fill now = fill.get();
        Status status = statusAt(now);
        abnormalSamples = status == Status.NORMAL ? 0 : abnormalSamples + 1;
        Status before = report.status();
        if (abnormalSamples <= burstSamples) {
            report = new Report(Status.NORMAL, now.ratio(), "");
            if (before != Status.NORMAL) {
                LOG.log(Level.INFO, "The limit ''{0}'' has room again", name());
            }
        } else {
            String text = describe(status, now);
            report = new Report(status, now.ratio(), "the " + text);
            if (status.compareTo(before) > 0) {
                LOG.log(Level.WARNING, "The {0}", text);
            }
        }
    }

    private Status statusAt(Fill now) {
        long count = refusals.sum();
        samplesSinceRefusal++;
        if (count > sampledRefusals) {
            sampledRefusals = count;
            freeAtRefusal = Math.max(0, now.free());
            samplesSinceRefusal = 0;
            isRefusing = true;
        }
        // The margin keeps the report steady while each bit of freed room is taken again at once.
        boolean hasMoreRoom = now.free() > freeAtRefusal + now.max() / 64;
        double ratioMin = samplesSinceRefusal < REFUSAL_SAMPLES ? PROBLEM_RATIO : FULL_RATIO;
        isRefusing = isRefusing && !hasMoreRoom && now.ratio() >= ratioMin;
        if (isRefusing) {
            return Status.PROBLEM;
        }
        double threshold = report.status() == Status.NORMAL ? WARNING_RATIO : WARNING_END_RATIO;
        return now.ratio() >= threshold ? Status.WARNING : Status.NORMAL;
    }

    private String describe(Status status, Fill now) {
        return "limit '%s' %s, with %d of %d %s%s; %s"
                .formatted(
                        name(),
                        status == Status.PROBLEM
                                ? "refuses clients"
                                : "is %d %% full".formatted(Math.min(100, (long) (now.ratio() * 100))),
                        now.used(),
                        now.max(),
                        description.unit(),
                        Holder.largest(holders.get())
                                .map(largest -> " (largest user: " + largest.name() + ")")
                                .orElse(""),
                        description.remedy());
    }
}
