package io.mq.bench.compare;

import java.util.List;

/**
 * Whether a build differs from a baseline by more than the noise. This is a sign test on the ratios of paired rounds, so
 * a round in which the machine stalled counts no more than any other.
 */
public enum Verdict {
    BETTER,
    /** The median is within the tolerance. */
    SAME,
    /** The median is outside the tolerance, but too few rounds agree. */
    UNCLEAR,
    WORSE;

    /** With fewer rounds, even a unanimous result is more likely than {@link #CHANCE_MAX}. */
    public static final int ROUNDS_MIN = 6;

    /** Low, because a run judges about ten figures. Eight rounds of nine meet it. */
    private static final double CHANCE_MAX = 0.02;

    /**
     * @param ratios the build's figure divided by the baseline's, for each round
     * @param tolerance the difference that does not count, such as 0.05
     */
    public static Verdict of(List<Double> ratios, boolean isHigherBetter, double tolerance) {
        long higher = ratios.stream().filter(ratio -> ratio > 1 + tolerance).count();
        long lower = ratios.stream().filter(ratio -> ratio < 1 - tolerance).count();
        if (chance(Math.max(higher, lower), ratios.size()) <= CHANCE_MAX) {
            return (higher > lower) == isHigherBetter ? BETTER : WORSE;
        }
        return Math.abs(Median.of(ratios) - 1) <= tolerance ? SAME : UNCLEAR;
    }

    /** Returns the probability of at least that many heads with a fair coin. */
    private static double chance(long heads, int tosses) {
        double sum = 0;
        double logTerm = tosses * Math.log(0.5);
        for (int tails = 0; tails <= tosses - heads; tails++) {
            sum += Math.exp(logTerm);
            logTerm += Math.log((tosses - tails) / (tails + 1.0));
        }
        return sum;
    }
}
