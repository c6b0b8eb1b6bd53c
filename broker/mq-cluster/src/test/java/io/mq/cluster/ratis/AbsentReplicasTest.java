package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.ratis.AbsentReplicas.LogSize;
import io.mq.core.journal.CatchUpLimits;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbsentReplicasTest {

    private static final CatchUpLimits LIMITS = CatchUpLimits.ofNode(1 << 30, 256 << 20);
    private static final LogSize SMALL = new LogSize(100, 1000, 1000);

    private long nanos;
    private final AbsentReplicas absent = new AbsentReplicas("0", () -> nanos);

    private long release(long checkpoint, long commitIndex, LogSize size) {
        return absent.release(checkpoint, Map.of("b", checkpoint, "c", commitIndex), size, LIMITS);
    }

    @Test
    void entriesAreKeptUntilTheReplicaHasThemOrIsRemoved() {
        assertThat(release(100, -1, SMALL)).isEqualTo(-1);
        assertThat(release(200, 40, SMALL)).isEqualTo(40);
        assertThat(release(300, 40, SMALL)).isEqualTo(40);
        assertThat(release(400, 410, SMALL)).isEqualTo(400);
        assertThat(release(500, 410, SMALL)).isEqualTo(410);
        assertThat(absent.release(500, Map.of(), SMALL, LIMITS)).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"40000, 0, 0", "1, 300000000, 0", "1, 0, 1100000000"})
    void oversizedLogIsKeptOnlyForOneCheckpoint(long entries, long segmentBytes, long contentBytes) {
        LogSize size = new LogSize(entries, segmentBytes, contentBytes);
        assertThat(release(100, 100, size)).isEqualTo(100);
        assertThat(release(200, 190, size)).isEqualTo(190);
        assertThat(release(300, 190, size)).isEqualTo(300);
    }

    @Test
    void longAbsenceEndsTheWaitUntilTheReplicaMakesProgress() {
        assertThat(release(100, 40, SMALL)).isEqualTo(40);
        nanos += AbsentReplicas.ABSENCE_MAX.toNanos() + 1;
        assertThat(release(100, 40, SMALL)).isEqualTo(100);
        assertThat(release(200, 150, SMALL)).isEqualTo(150);
        assertThat(release(300, 150, SMALL)).isEqualTo(150);
    }

    @ParameterizedTest
    @CsvSource({"40", "-1"})
    void purgedLogDoesNotGrowAgainUntilTheReplicaMakesProgress(long index) {
        assertThat(release(100, index, new LogSize(40_000, 0, 0))).isEqualTo(100);
        assertThat(release(200, index, SMALL)).isEqualTo(200);
        assertThat(release(300, 250, SMALL)).isEqualTo(250);
    }

    @Test
    void fullDiskKeepsNothing() {
        assertThat(release(100, 100, SMALL)).isEqualTo(100);
        assertThat(absent.release(200, Map.of("c", 190L), SMALL, LIMITS.perShard(1, -5)))
                .isEqualTo(200);
    }

    @Test
    void shardsShareTheLimitsAndAQuarterOfTheSpareSpace() {
        assertThat(LIMITS.perShard(8, Long.MAX_VALUE)).isEqualTo(new CatchUpLimits(128 << 20, 1 << 20));
        assertThat(LIMITS.perShard(8, 32 << 20).diskBytes()).isEqualTo(1 << 20);
    }
}
