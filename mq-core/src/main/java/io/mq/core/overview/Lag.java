package io.mq.core.overview;

/**
 * How far a group is behind.
 *
 * @param ageMillis of the oldest message that it has not committed or settled
 * @param oldestMillis when that was appended; unlike the age, it stays the same between two pages of a list
 */
public record Lag(long messages, long ageMillis, long oldestMillis) {
    public static final Lag NONE = new Lag(0, 0, Long.MAX_VALUE);

    /** The lag of a group that keeps up swings with its commits, which come about so often. */
    private static final long KEEPING_UP_MILLIS = 5_000;

    /** A smaller change is no trend. */
    private static final double STEADY_SHARE = 0.02;

    public enum Trend {
        RISING,
        STEADY,
        FALLING
    }

    public double seconds() {
        return ageMillis / 1000.0;
    }

    Lag plus(Lag other) {
        return new Lag(
                messages + other.messages,
                Math.max(ageMillis, other.ageMillis),
                Math.min(oldestMillis, other.oldestMillis));
    }

    Trend trendSince(Lag before) {
        if (Math.max(ageMillis, before.ageMillis) < KEEPING_UP_MILLIS
                || Math.abs(messages - before.messages) <= before.messages * STEADY_SHARE) {
            return Trend.STEADY;
        }
        return messages > before.messages ? Trend.RISING : Trend.FALLING;
    }
}
