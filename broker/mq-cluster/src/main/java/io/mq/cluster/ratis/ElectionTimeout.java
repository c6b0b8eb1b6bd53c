package io.mq.cluster.ratis;

import java.time.Duration;

/**
 * The value of {@code mq.cluster.election-timeout}. Raising it says that nodes may be slow, so the waits for an election
 * or for another node grow with it.
 *
 * @param min the shortest time that a follower waits for its leader
 */
public record ElectionTimeout(Duration min) {

    public static final ElectionTimeout DEFAULT = new ElectionTimeout(Duration.ofMillis(500));

    public Duration max() {
        return min.multipliedBy(2);
    }

    /** Lengthens a wait that suits the default. All waits grow by the same amount, so nested ones keep their order. */
    public Duration extend(Duration wait) {
        Duration extra = max().minus(DEFAULT.max());
        return extra.isNegative() ? wait : wait.plus(extra);
    }
}
