package io.mq.cluster.node;

import io.mq.cluster.node.PeerStates.Sample;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.file.FsyncLatency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether this node's replica of a shard lags, because its disk is slow or its log is behind. Both are measured
 * against a majority of the voters. A lagging replica is therefore one that the shard can do without, and no replica
 * lags if all are equally slow.
 *
 * <p>Confined to one thread.
 */
final class LagDetector {

    /** How long a replica may lack an entry that a majority has. Far longer than a burst of load delays it. */
    static final Duration BEHIND_MAX = Duration.ofSeconds(10);

    /** Another disk counts as faster if even its worst recent fsync was this many times faster. */
    private static final int FASTER_FACTOR = 4;

    private static final String SLOW_DISK =
            "this node's disk has been much slower than the others', so it leads no shard and forwards its clients' calls; it resumes by itself once the disk stays fast";
    private static final String BEHIND =
            "the replica of shard %s is over %d s behind the others, so this node forwards its clients' calls; if it does not catch up, check its disk and the network to its Raft port";

    private final String shard;

    private boolean hasSlowDisk;
    private boolean isBehind;

    /** An entry that a majority had at {@link #awaitedNanos} and this replica lacked. Negative if there is none. */
    private long awaitedIndex = -1;

    private long awaitedNanos;

    LagDetector(String shard) {
        this.shard = shard;
    }

    /** @param status the shard as this replica sees it */
    void step(String peerId, ShardStatus status, List<Sample> others) {
        hasSlowDisk = status.isMajority(
                others.stream().filter(this::hasFasterDisk).map(Sample::peerId).toList());
        Optional<Sample> leader = PeerStates.ofLeader(others, shard, status.term());
        if (leader.isPresent()) {
            compareLog(
                    peerId,
                    leader.get().state().shards().get(shard),
                    leader.get().askedNanos());
        } else if (status.isLeading() || status.leader().isEmpty() || status.end().index() >= awaitedIndex) {
            // The replica's own log decides if the leader sends entries but cannot be polled.
            isBehind = false;
            awaitedIndex = -1;
        }
    }

    /** A disk that was found slow is judged by its worst recent fsync, so that one fast fsync does not clear it. */
    private boolean hasFasterDisk(Sample other) {
        FsyncLatency disk = other.ownDisk();
        Duration own = hasSlowDisk ? disk.worst() : disk.current();
        return own.compareTo(disk.threshold()) >= 0
                && other.state()
                        .worstFsync()
                        .filter(worst -> worst.multipliedBy(FASTER_FACTOR).compareTo(own) <= 0)
                        .isPresent();
    }

    private void compareLog(String peerId, ShardStatus atLeader, long nanos) {
        long stored = atLeader.storedIndex(peerId);
        if (stored >= atLeader.majorityIndex() || !atLeader.replicas().contains(peerId)) {
            isBehind = false;
            awaitedIndex = -1;
        } else if (awaitedIndex < 0 || stored >= awaitedIndex) {
            isBehind &= isOverdue(nanos);
            awaitedIndex = atLeader.majorityIndex();
            awaitedNanos = nanos;
        } else {
            isBehind |= isOverdue(nanos);
        }
    }

    private boolean isOverdue(long nanos) {
        return nanos - awaitedNanos >= BEHIND_MAX.toNanos();
    }

    boolean isBehind() {
        return isBehind;
    }

    Optional<String> whyLagging() {
        if (hasSlowDisk) {
            return Optional.of(SLOW_DISK);
        }
        return isBehind ? Optional.of(BEHIND.formatted(shard, BEHIND_MAX.toSeconds())) : Optional.empty();
    }
}
