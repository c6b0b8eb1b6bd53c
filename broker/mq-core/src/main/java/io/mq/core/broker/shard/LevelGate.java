package io.mq.core.broker.shard;

import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.command.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;

/**
 * Keeps a cluster node from serving a shard below {@link FeatureLevels#OLDEST_WRITTEN}, and raises such a shard at once.
 * The shard is new, or has the data of an older release, or this replica is still replaying old entries. Until it is
 * raised, the replica appears as a lagging follower, so calls wait for a leader or go to another node.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LevelGate implements Leadership {

    private final int shard;
    private final ShardData data;
    private final Leadership election;
    private final IntSupplier levelOfPresentNodes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isRaising = new AtomicBoolean();

    /** Stays true while the installation of a snapshot resets the state's level. */
    private final AtomicBoolean isOpen;

    /**
     * @param election the shard's leader according to Raft
     * @param levelOfPresentNodes the highest level that all running nodes support
     */
    public LevelGate(int shard, ShardData data, Leadership election, IntSupplier levelOfPresentNodes) {
        this.shard = shard;
        this.data = data;
        this.election = election;
        this.levelOfPresentNodes = levelOfPresentNodes;
        this.isOpen = new AtomicBoolean(isRaised());
        election.onChange(() -> {
            var _ = step();
        });
    }

    public boolean isOpen() {
        return isOpen.get();
    }

    /** Opens the gate if the shard is raised, and otherwise raises it if this node should. Must be called periodically. */
    public CompletableFuture<Void> step() {
        // Read first: a replica that leads has replayed every earlier entry, including a raise.
        boolean isLeading = election.isLeading();
        openIfRaised();
        if (isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        // Absent nodes do not count, because a cluster that has lost a node could never serve or remove it.
        int level = levelOfPresentNodes.getAsInt();
        // A follower may only be replaying old entries, and must not end the time for a rollback. It proposes the
        // previous release's level, because a leader of that release would wait for the upgrade delay.
        boolean isDue = isLeading
                ? level >= FeatureLevels.OLDEST_WRITTEN
                : level == FeatureLevels.OLDEST_WRITTEN
                        && election.otherLeader().isPresent();
        if (!isDue || !isRaising.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        return FeatureLevelUpgrader.raise(shard, data.journal(), level).whenComplete((done, failure) -> {
            openIfRaised();
            isRaising.set(false);
        });
    }

    private boolean isRaised() {
        return data.state().featureLevel() >= FeatureLevels.OLDEST_WRITTEN;
    }

    private void openIfRaised() {
        if (isRaised() && isOpen.compareAndSet(false, true)) {
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public String toString() {
        return "shard " + shard;
    }

    @Override
    public boolean isLeading() {
        return election.isLeading() && isOpen();
    }

    @Override
    public Optional<NodeAddresses> otherLeader() {
        return election.otherLeader();
    }

    @Override
    public boolean isLagging() {
        return election.isLagging() || !isOpen();
    }

    @Override
    public boolean hasOneVoter() {
        return election.hasOneVoter();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
        election.onChange(listener);
    }
}
