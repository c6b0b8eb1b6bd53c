package io.mq.core.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReserveFileTest {

    private static final long MIB = 1 << 20;
    private static final Path ROOT = Path.of("/data");
    private static final Path FILE = ROOT.resolve("reserve");

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ReserveFile reserve =
            new ReserveFile(DataDirectory.open(disk, ROOT, () -> "n", Instant.EPOCH), 8 * MIB);

    @BeforeEach
    void growWithAmpleSpace() throws IOException {
        disk.setCapacity(Long.MAX_VALUE);
        for (int i = 0; i < 3; i++) {
            reserve.adjust(1);
        }
    }

    private void fillDisk() {
        disk.setCapacity(Long.MAX_VALUE);
        disk.setCapacity(Long.MAX_VALUE - disk.usableBytes(ROOT));
    }

    @Test
    void keepsItsSecondHalfUntilATopicIsDeletedAndGrowsAgainLater() throws IOException {
        fillDisk();
        assertThat(reserve.adjust(1)).isTrue();
        assertThat(disk.usableBytes(ROOT)).isEqualTo(MIB);

        fillDisk();
        assertThat(reserve.adjust(1)).isFalse();
        assertThat(reserve.adjust(0)).isTrue();
        assertThat(reserve.adjust(0)).isFalse();
        assertThat(disk.usableBytes(ROOT)).isEqualTo(MIB);

        growWithAmpleSpace();
        assertThat(disk.size(FILE)).isEqualTo(2 * MIB);
    }

    @Test
    void partIsTakenBackAfterAStartOnAFullDisk() throws IOException {
        SimulatedDisk small = new SimulatedDisk();
        small.setCapacity(8 * MIB);

        new ReserveFile(DataDirectory.open(small, ROOT, () -> "n", Instant.EPOCH), 32 * MIB).recovered();

        assertThat(small.size(FILE)).isEqualTo(2 * MIB);
    }

    @Test
    void stoppedRaftLogLeavesAQuarterForDeletions() throws IOException {
        for (int i = 0; i < 2; i++) {
            fillDisk();
            reserve.raftLogStopped();
            reserve.adjust(1);
            assertThat(disk.size(FILE)).isEqualTo(MIB / 2);
        }
    }

    @Test
    void trimReleasesTheSecondHalf() throws IOException {
        fillDisk();
        reserve.topicTrimmed();

        assertThat(reserve.adjust(1)).isTrue();
        assertThat(disk.size(FILE)).isZero();
    }
}
