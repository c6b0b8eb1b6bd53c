package io.mq.cluster.election;

import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardStatus;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Counts a shard's recent unplanned elections. Ratis does not say why a term began, so a term counts if this replica
 * had lost contact with the leader just before. In a leadership transfer, the leader is heard until the term changes.
 *
 * <p>Confined to one thread.
 */
public final class ElectionHistory {

    static final Duration WINDOW = Duration.ofMinutes(5);

    /** More than a crash causes, even with split votes. */
    static final int REPEATED = 5;

    private final ElectionTimeout timeout;
    private final LongSupplier nanoClock;

    /** The times of the last {@link #REPEATED} elections. */
    private final Deque<Long> elections = new ArrayDeque<>();

    /** Negative until the first leader is known, because a cold start may take several terms. */
    private long term = -1;

    /** Whether the last known leader had fallen silent. */
    private boolean wasSilent;

    /** When this replica was first found without a leader. Empty while it has one. */
    private OptionalLong leaderlessNanos = OptionalLong.empty();

    public ElectionHistory(ElectionTimeout timeout, LongSupplier nanoClock) {
        this.timeout = timeout;
        this.nanoClock = nanoClock;
    }

    /**
     * Records the current term.
     *
     * @param silence the time since the leader was heard; zero on the leader, and unlimited on a candidate
     * @param wasPaused whether this process has just been paused, and so could not notice a silence
     */
    public void step(ShardStatus status, Duration silence, boolean wasPaused) {
        if (term < 0 && status.leader().isEmpty()) {
            return;
        }
        long now = nanoClock.getAsLong();
        // Heartbeats are due after half the timeout. A limit of the whole timeout would often pass between two steps.
        Duration limit = timeout.min().multipliedBy(3).dividedBy(4);
        // The target of a transfer also drops its leader before it starts the new term, but only for a moment.
        boolean wasLeaderless = now - leaderlessNanos.orElse(now) >= limit.toNanos();
        if (term >= 0 && status.term() > term && (wasSilent || wasLeaderless || wasPaused)) {
            if (elections.size() == REPEATED) {
                elections.remove();
            }
            elections.add(now);
        }
        term = status.term();
        if (status.leader().isPresent() && !silence.equals(ChronoUnit.FOREVER.getDuration())) {
            wasSilent = silence.compareTo(limit) >= 0;
            leaderlessNanos = OptionalLong.empty();
        } else if (leaderlessNanos.isEmpty()) {
            leaderlessNanos = OptionalLong.of(now);
        }
    }

    /** Returns the time of the last election, or empty unless there have been repeated ones. */
    public OptionalLong lastRepeatNanos() {
        boolean isRepeating =
                elections.size() == REPEATED && nanoClock.getAsLong() - elections.element() < WINDOW.toNanos();
        return isRepeating ? OptionalLong.of(elections.getLast()) : OptionalLong.empty();
    }
}
