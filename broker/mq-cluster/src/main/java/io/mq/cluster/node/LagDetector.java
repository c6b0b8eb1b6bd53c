package io.mq.cluster.node;

import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.PeerStates.Sample;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.file.FsyncLatency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether this node's replica of a shard lags, because its disk is slow, its log is behind, or it is cut off
 * from the leader. All three are relative to the other voters. A lagging replica is therefore one that the shard can do
 * without, and no replica lags if all are equally slow.
 *
 * <p>Confined to one thread.
 */
final class LagDetector {

    /** How long a replica may lack an entry that a majority has. Far longer than a burst of load delays it. */
    static final Duration BEHIND_MAX = Duration.ofSeconds(10);

    /** How long only other voters may hear from the leader. Longer than it takes to poll them after an election. */
    static final Duration CUT_OFF_MAX = Duration.ofSeconds(2);

    /** Another disk counts as faster if even its worst recent fsync was this many times faster. */
    private static final int FASTER_FACTOR = 4;

    private static final String SLOW_DISK =
            "this node's disk has been much slower than the others', so it leads no shard and forwards its clients' calls; it resumes by itself once the disk stays fast";
    private static final String BEHIND =
            "the replica of shard %s is over %d s behind the others, so this node forwards its clients' calls; if it does not catch up, check its disk and the network to its Raft port";

    private static final String CUT_OFF =
            "shard %s has a leader, but this node does not hear from it; check that the other nodes can reach its Raft port";

    private final String shard;
    private final Duration cutOffMax;

    private boolean hasSlowDisk;
    private boolean isBehind;
    private boolean isCutOff;

    /** Since when other voters report a leader that this replica does not know. */
    private OptionalLong unheardNanos = OptionalLong.empty();

    /** An entry that a majority had at {@link #awaitedNanos} and this replica lacked. Negative if there is none. */
    private long awaitedIndex = -1;

    private long awaitedNanos;

    LagDetector(String shard, ElectionTimeout election) {
        this.shard = shard;
        this.cutOffMax = election.extend(CUT_OFF_MAX);
    }

    /** @param status the shard as this replica sees it */
    void step(String peerId, ShardStatus status, List<Sample> others) {
        hasSlowDisk = status.isMajority(
                others.stream().filter(this::hasFasterDisk).map(Sample::peerId).toList());
        checkContact(peerId, status, others);
        Optional<Sample> leader = PeerStates.ofLeader(others, shard, status.term());
        if (leader.isPresent()) {
            compareLog(
                    peerId,
                    leader.get().state().shards().get(shard),
                    leader.get().askedNanos());
        } else if (status.isLeading()
                || status.leader().isEmpty()
                || status.end().index() >= awaitedIndex) {
            // The replica's own log decides if the leader sends entries but cannot be polled.
            isBehind = false;
            awaitedIndex = -1;
        }
    }

    /** Asks the followers too, because a network partition that separates two nodes also blocks their polls. */
    private void checkContact(String peerId, ShardStatus status, List<Sample> others) {
        OptionalLong reported = others.stream()
                .filter(other -> status.leader().isEmpty()
                        && status.voters().contains(other.peerId())
                        && other.state().isKeepingUp())
                .filter(other -> other.state()
                        .shard(shard)
                        .filter(theirs -> theirs.replicas().contains(peerId))
                        .flatMap(ShardStatus::leader)
                        .filter(leader -> !leader.equals(peerId))
                        .isPresent())
                .mapToLong(Sample::askedNanos)
                .max();
        if (reported.isEmpty() || unheardNanos.isEmpty()) {
            unheardNanos = reported;
        }
        isCutOff = reported.isPresent() && reported.getAsLong() - unheardNanos.getAsLong() >= cutOffMax.toNanos();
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
        return isBehind || isCutOff;
    }

    Optional<String> whyLagging() {
        if (hasSlowDisk) {
            return Optional.of(SLOW_DISK);
        }
        if (isCutOff) {
            return Optional.of(CUT_OFF.formatted(shard));
        }
        return isBehind ? Optional.of(BEHIND.formatted(shard, BEHIND_MAX.toSeconds())) : Optional.empty();
    }
}
