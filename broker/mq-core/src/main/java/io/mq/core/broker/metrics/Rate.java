package io.mq.core.broker.metrics;

/**
 * A per-second rate, computed as an exponentially weighted moving average with a time constant of ten seconds. One
 * thread may update the rate, and any thread may read it.
 */
public final class Rate {

    private static final double TIME_CONSTANT_SECONDS = 10;

    private long lastTotal;
    private volatile double perSecond;

    public void sample(long total, double secondsSinceLast) {
        double now = (total - lastTotal) / secondsSinceLast;
        double weight = 1 - Math.exp(-secondsSinceLast / TIME_CONSTANT_SECONDS);
        double previous = perSecond;
        perSecond = previous + weight * (now - previous);
        lastTotal = total;
    }

    public double perSecond() {
        return perSecond;
    }
}
