package io.mq.cluster.ratisfixes;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Protects a replica from a leader that lacks its committed entries. Ratis assumes that no such leader exists, but a
 * voter whose disk was rolled back can elect one. The leader stamps its requests, and the follower checks them.
 */
public interface HistoryGuard {

    /** A state machine that has a guard. */
    interface Owner {
        HistoryGuard historyGuard();
    }

    AppendEntriesRequestProto stamp(AppendEntriesRequestProto request);

    InstallSnapshotRequestProto stamp(InstallSnapshotRequestProto request);

    /** @throws IOException if the request must not reach Ratis */
    void check(Object request) throws IOException;
}
