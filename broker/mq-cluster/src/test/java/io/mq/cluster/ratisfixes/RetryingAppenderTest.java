package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetryingAppenderTest {

    @ParameterizedTest
    @ValueSource(longs = {100, 500, 4_000, 30_000})
    void followerIsUnresponsiveOnlyAfterMissingAHeartbeat(long electionTimeoutMillis) {
        long heartbeatMillis = electionTimeoutMillis / 2;

        assertThat(RetryingAppender.isUnresponsive(heartbeatMillis + 500, electionTimeoutMillis))
                .isFalse();
        assertThat(RetryingAppender.isUnresponsive(2 * heartbeatMillis + 2_000, electionTimeoutMillis))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"8, 9, false", ", 9, false", "9, 9, true", "7, 9, true", "8, 12, true"})
    void requestMustFitTheFollowersNextIndex(Long previous, long nextIndex, boolean isOutdated) {
        var request = AppendEntriesRequestProto.newBuilder()
                .addEntries(LogEntryProto.newBuilder().setIndex(9));
        if (previous != null) {
            request.setPreviousLog(TermIndexProto.newBuilder().setIndex(previous));
        }

        assertThat(RetryingAppender.isOutdated(request.build(), nextIndex)).isEqualTo(isOutdated);
    }
}
