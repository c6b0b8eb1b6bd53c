package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.junit.jupiter.api.Test;

/**
 * Checks the Ratis settings that could be wrong without any other test failing, such as those that matter only in a
 * power failure.
 */
class RatisPropertiesTest {

    private final RaftProperties properties = properties(1);

    private static RaftProperties properties(int shards) {
        return RatisProperties.of(
                new RatisConfig(
                        "a",
                        Path.of("raft"),
                        "127.0.0.1",
                        7801,
                        1 << 20,
                        shards,
                        Duration.ofMillis(500),
                        Optional.empty()),
                0);
    }

    @Test
    void logIsFsyncedBeforeAcknowledgement() {
        assertThat(Log.unsafeFlushEnabled(properties)).isFalse();
        assertThat(Log.asyncFlushEnabled(properties)).isFalse();
        assertThat(Log.forceSyncNum(properties)).isPositive();
    }

    /** If an entry were written first, a power failure could leave the entry without its payload. */
    @Test
    void payloadIsFsyncedBeforeItsEntryIsWritten() {
        assertThat(Log.StateMachineData.sync(properties)).isTrue();
    }

    /** If each shard had its own full-sized cache, the required heap would grow with the number of shards. */
    @Test
    void segmentCacheIsDividedAmongShards() {
        assertThat(16 * Log.segmentCacheSizeMax(properties(16)).getSize())
                .isLessThanOrEqualTo(Log.segmentCacheSizeMax(properties).getSize());
    }

    /** Each append can be as large as the largest entry, and a follower that catches up holds all of them in memory. */
    @Test
    void leaderHasAtMostTwoOutstandingAppends() {
        assertThat(GrpcConfigKeys.Server.leaderOutstandingAppendsMax(properties))
                .isLessThanOrEqualTo(2);
    }

    @Test
    void damagedLogStopsTheNode() {
        assertThat(Log.corruptionPolicy(properties)).isEqualTo(Log.CorruptionPolicy.EXCEPTION);
    }
}
