package io.mq.core.overview;

/** Messages in and out: a count, or a rate for each second. */
public record Traffic(double published, double delivered) {
    public static final Traffic NONE = new Traffic(0, 0);

    public Traffic plus(Traffic other) {
        return new Traffic(published + other.published, delivered + other.delivered);
    }

    /** A count that has gone back is that of a node that was started again. */
    Traffic rateSince(Traffic before, double seconds) {
        return new Traffic(
                Math.max(0, published - before.published) / seconds,
                Math.max(0, delivered - before.delivered) / seconds);
    }
}
