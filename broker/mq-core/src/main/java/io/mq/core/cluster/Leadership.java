package io.mq.core.cluster;

import java.util.Optional;

/**
 * This node's view of which node leads a shard. The view may be stale for the duration of an election. A stale view
 * cannot cause the loss of acknowledged data, because Raft rejects the commands of a node that wrongly believes it is
 * the leader.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface Leadership {

    /** The leadership of a node that is not in a cluster, and is therefore always the leader. */
    Leadership ALONE = new Leadership() {
        @Override
        public boolean isLeading() {
            return true;
        }

        @Override
        public Optional<NodeAddresses> otherLeader() {
            return Optional.empty();
        }

        @Override
        public void onChange(Runnable listener) {
            // The leadership of a single node never changes.
        }
    };

    /** Returns whether this node is the leader and has applied all entries committed by earlier leaders. */
    boolean isLeading();

    /** Returns the leader if it is another node. Returns empty if this node leads or no leader is known. */
    Optional<NodeAddresses> otherLeader();

    /** Returns whether this node lags behind the others, so that it should leave all calls to the leaders. */
    default boolean isLagging() {
        return false;
    }

    /** Returns whether a cluster's shard has a single voter, so that only one disk has a newly committed entry. */
    default boolean hasOneVoter() {
        return false;
    }

    /**
     * Registers a listener that runs after each leadership change. It may run on any thread and must return quickly.
     */
    void onChange(Runnable listener);
}
