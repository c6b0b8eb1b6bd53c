package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.LogPosition;
import java.util.OptionalLong;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CheckpointPositionTest {

    private final CheckpointPosition position = new CheckpointPosition(new LogPosition(1, 5));

    @BeforeEach
    void openTheLog() {
        position.resumeAfter(CheckpointPosition.NONE);
        position.retainAfter(Long.MAX_VALUE);
    }

    private long takeSnapshot(long appliedIndex) {
        return position.takeSnapshot(appliedIndex, index -> OptionalLong.of(1));
    }

    @Test
    void checkpointAheadOfAppliedIndexIsNotReportedAsSnapshot() {
        position.advance(new LogPosition(1, 13));
        assertThat(takeSnapshot(12)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        assertThat(position.getLatestSnapshot().getIndex()).isEqualTo(5);
        assertThat(takeSnapshot(13)).isEqualTo(13);
        assertThat(position.getLatestSnapshot().getIndex()).isEqualTo(13);
    }

    @Test
    void reopenedLogResumesAfterAppliedIndexButPurgesOnlyCheckpointedEntries() {
        assertThat(position.resumeAfter(TermIndex.valueOf(2, 13))).isEqualTo(TermIndex.valueOf(2, 13));
        position.advance(new LogPosition(1, 11));
        assertThat(takeSnapshot(20)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        position.advance(new LogPosition(2, 15));
        assertThat(takeSnapshot(20)).isEqualTo(15);
    }

    @Test
    void laggingFollowerLimitsPurgeIndexButCannotLowerIt() {
        position.advance(new LogPosition(1, 20));
        position.retainAfter(10);
        assertThat(takeSnapshot(20)).isEqualTo(10);
        position.retainAfter(7);
        assertThat(takeSnapshot(20)).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    }
}
