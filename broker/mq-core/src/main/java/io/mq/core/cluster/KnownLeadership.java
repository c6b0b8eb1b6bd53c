package io.mq.core.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Holds the latest known leader of a shard and notifies listeners of changes. Initially no leader is known. Updates
 * must not be concurrent.
 */
public class KnownLeadership implements Leadership {

    private record State(boolean isLeading, Optional<NodeAddresses> other) {}

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile State state = new State(false, Optional.empty());
    private volatile boolean isLagging;
    private volatile boolean hasOneVoter;

    /**
     * Records the current leader, and returns whether it has changed.
     *
     * @param other the leader if it is another node; ignored if {@code isLeading} is true
     */
    public final boolean update(boolean isLeading, Optional<NodeAddresses> other) {
        State next = new State(isLeading, isLeading ? Optional.empty() : other);
        if (next.equals(state)) {
            return false;
        }
        state = next;
        listeners.forEach(Runnable::run);
        return true;
    }

    public final void setLagging(boolean lagging) {
        if (lagging != isLagging) {
            isLagging = lagging;
            listeners.forEach(Runnable::run);
        }
    }

    public final void setOnlyVoter(boolean hasOneVoter) {
        this.hasOneVoter = hasOneVoter;
    }

    @Override
    public final boolean hasOneVoter() {
        return hasOneVoter;
    }

    @Override
    public final boolean isLagging() {
        return isLagging;
    }

    @Override
    public final boolean isLeading() {
        return state.isLeading;
    }

    @Override
    public final Optional<NodeAddresses> otherLeader() {
        return state.other;
    }

    @Override
    public final void onChange(Runnable listener) {
        listeners.add(listener);
    }
}
