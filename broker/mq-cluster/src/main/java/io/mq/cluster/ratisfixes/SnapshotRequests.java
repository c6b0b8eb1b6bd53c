package io.mq.cluster.ratisfixes;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Passes a leader's install-snapshot requests to one follower's Raft log, one at a time.
 *
 * <p>For each request, Ratis replaces the follower's Raft configuration with the leader's and rewrites
 * {@code raft-meta.conf}, without a lock. The apply thread writes that file too. All writers share one temporary file, so
 * concurrent ones can leave an empty file or a mix of two configurations.
 *
 * <p>Thread-safe.
 */
public final class SnapshotRequests {

    /** Held while Ratis handles a request. Guards the fields below. */
    private final Lock requestLock = new ReentrantLock();

    /** The configuration that was last taken from a request, or null. */
    private LogEntryProto adopted;

    private long appliedAtAdoption;

    /** The leader's first log index in the last request, or 0 if no installation is in progress. */
    private long installingIndex;

    /** @throws IOException if the log is busy or closing; the leader then repeats the request */
    InstallSnapshotReplyProto install(
            RaftServer server, Division replica, ReplicationHooks hooks, InstallSnapshotRequestProto sent)
            throws IOException {
        // A leader repeats a request that times out. Waiting here would occupy one more thread each time.
        if (!requestLock.tryLock()) {
            throw new IOException("this replica is still handling an earlier install-snapshot request");
        }
        try {
            if (!hooks.isTakingRequests()) {
                throw new IOException("the log of this replica is closing");
            }
            InstallSnapshotRequestProto.Builder request = sent.toBuilder();
            // Ratis fails if the index decreases during an installation, but a new leader's log may start earlier.
            long index = Math.max(
                    installingIndex,
                    sent.getNotification().getFirstAvailableTermIndex().getIndex());
            request.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setIndex(index);
            InstallSnapshotReplyProto reply = hasNewConfiguration(sent, replica)
                    ? hooks.appends()
                            .whenNoConfigurationCanBeApplied(replica, () -> adopt(server, replica, request.build()))
                    : server.installSnapshot(
                            request.clearLastRaftConfigurationLogEntryProto().build());
            if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
                installingIndex = reply.getResult() == InstallSnapshotResult.IN_PROGRESS ? index : 0;
            }
            if (reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
                hooks.appends().failUnfinished("a snapshot was installed in the meantime");
            }
            return withAppliedIndex(reply, replica.getInfo().getLastAppliedIndex(), index);
        } finally {
            requestLock.unlock();
        }
    }

    /**
     * Tells the leader where to resume if this replica needs no snapshot. Ratis' reply has no index, so a leader that has
     * purged the entries which it believes missing would offer the snapshot forever.
     */
    private static InstallSnapshotReplyProto withAppliedIndex(
            InstallSnapshotReplyProto reply, long applied, long firstInLeadersLog) {
        return reply.getResult() == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE
                        && applied >= 0
                        && applied + 1 >= firstInLeadersLog
                ? reply.toBuilder()
                        .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
                        .setSnapshotIndex(applied)
                        .build()
                : reply;
    }

    /**
     * Ratis would also adopt a former leader's configuration, and that of every repeated request. Each adoption costs an
     * fsync, and briefly leaves the follower without a configuration.
     */
    private boolean hasNewConfiguration(InstallSnapshotRequestProto request, Division replica) {
        if (!request.hasLastRaftConfigurationLogEntryProto()
                || request.getLeaderTerm() < replica.getInfo().getCurrentTerm()) {
            return false;
        }
        // Since the adoption, older entries may have replaced it in memory (when appended) or on disk (when applied).
        return !request.getLastRaftConfigurationLogEntryProto().equals(adopted)
                || replica.getRaftConf().getLogEntryIndex() != adopted.getIndex()
                || replica.getInfo().getLastAppliedIndex() != appliedAtAdoption;
    }

    /**
     * Returns whether the request's sender has since appended a newer configuration. A request that has timed out can
     * arrive after the replica was added. Ratis would go back to the configuration without the replica, which would then
     * wait to be added until the next election.
     */
    private static boolean isOvertaken(InstallSnapshotRequestProto request, Division replica) {
        long index = replica.getRaftConf().getLogEntryIndex();
        if (index <= request.getLastRaftConfigurationLogEntryProto().getIndex()) {
            return false;
        }
        TermIndex entry = replica.getRaftLog().getTermIndex(index);
        return entry != null && entry.getTerm() == request.getLeaderTerm();
    }

    private InstallSnapshotReplyProto adopt(RaftServer server, Division replica, InstallSnapshotRequestProto request)
            throws IOException {
        if (isOvertaken(request, replica)) {
            throw new IOException("the leader has changed the configuration since it sent this request");
        }
        InstallSnapshotReplyProto reply = server.installSnapshot(request);
        adopted = request.getLastRaftConfigurationLogEntryProto();
        appliedAtAdoption = replica.getInfo().getLastAppliedIndex();
        return reply;
    }

    /** Waits for the request in progress. Ratis does not when it closes a log, so the request could write to its successor. */
    @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
    public void awaitIdle() {
        requestLock.lock();
        requestLock.unlock();
    }
}
