package io.mq.core.overview;

/** The messages published and delivered, either as counts or as rates per second. */
public record Traffic(double published, double delivered) {
    public static final Traffic NONE = new Traffic(0, 0);

    public Traffic plus(Traffic other) {
        return new Traffic(published + other.published, delivered + other.delivered);
    }

    /**
     * Returns the rates per second since an earlier count. A node's counters start again at 0 when it restarts, so a
     * negative difference is reported as a rate of 0.
     */
    Traffic rateSince(Traffic before, double seconds) {
        return new Traffic(
                Math.max(0, published - before.published) / seconds,
                Math.max(0, delivered - before.delivered) / seconds);
    }
}
