package io.mq.core.storage.repair;

import static io.mq.core.storage.Cleanings.kept;
import static io.mq.core.storage.Cleanings.offsets;
import static io.mq.core.storage.repair.DamagedSegmentTest.repair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.storage.Cleanings;
import io.mq.core.storage.DamagedRange;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.LogFixture;
import io.mq.core.storage.LogState;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Repairs a log from a replica that has compacted it differently. Both began with closed segments of 16 records. */
class SegmentRebuildTest {

    private static final int RECORDS = 70;

    private LogFixture own;
    private LogFixture other;
    private LogState checkpoint;

    @BeforeEach
    void writeLogs() throws IOException {
        own = LogFixture.create().append(RECORDS);
        other = LogFixture.create().append(RECORDS);
        checkpoint = own.forced();
        own.log().checkpointed(checkpoint);
        other.log().checkpointed(other.forced());
    }

    private DamagedSegment surveyed(long offset) throws IOException {
        own.log().damage().report(offset, new IOException("suspect"));
        DamagedSegment damaged = own.damaged().get(0);
        repair(damaged).survey();
        return damaged;
    }

    private void rebuild(DamagedSegment damaged, long horizon) throws IOException {
        SegmentRepair.OtherVersion version = offset -> {
            byte[] bytes = new byte[1 << 14];
            ByteBuffer target = ByteBuffer.wrap(bytes);
            other.log().damage().readBatches(offset, horizon, 0, target);
            return new ByteArrayInputStream(bytes, 0, target.position());
        };
        try (SegmentRewrite rebuilt = repair(damaged).rebuild(version, false)) {
            assertThat(rebuilt.tryReplace()).isTrue();
        }
        own.log().deleteObsolete();
    }

    private static LongPredicate cleanRandomly(SegmentLog log, Random random) throws IOException {
        long half = random.nextLong();
        long removed = half | random.nextLong();
        long from = 16L * random.nextInt(4);
        long to = from + 16L * (1 + random.nextInt((int) (64 - from) / 16));
        LongPredicate isKept = offset -> offset < from || offset >= to || (removed >>> offset & 1) == 0;
        Cleanings.clean(log, from, to, isKept);
        return isKept;
    }

    @Test
    void damagedOffsetsComeFromTheOtherVersionAndTheRestStays() throws IOException {
        for (int seed = 0; seed < 150; seed++) {
            Random random = new Random(seed);
            writeLogs();
            LongPredicate ownKeeps = cleanRandomly(own.log(), random);
            LongPredicate otherKeeps = cleanRandomly(other.log(), random);
            List<Path> files = own.files(".log");
            Path file = files.get(random.nextInt(files.size() - 1));
            long base = SegmentVersion.ofLog(file).orElseThrow().baseOffset();
            long start = seed % 3 == 0 ? base + random.nextInt(8) : 0;
            own.log().advanceStart(start);
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                own.disk().flipBit(file, random.nextInt(8 * own.disk().content(file).length));
            }
            if (seed % 5 == 0) {
                own.disk().setContent(file, new byte[0]);
            }
            DamagedSegment damaged = surveyed(base);
            List<DamagedRange> ranges = damaged.ranges();
            if (damaged.mayRebuild()) {
                rebuild(damaged, 0);
                LongPredicate expected =
                        at -> (ranges.stream().anyMatch(range -> range.contains(at)) ? otherKeeps : ownKeeps).test(at);
                assertThat(offsets(own.log())).as("seed %d", seed).isEqualTo(kept(start, RECORDS, expected));
                assertThat(own.damaged()).isEmpty();
            }
        }
    }

    @Test
    void replicaThatMayHaveDeletedValuesIsNotUsed() throws IOException {
        Cleanings.clean(own.log(), 0, 48, offset -> offset % 2 == 0);
        own.disk().setContent(own.files(".log").get(0), new byte[0]);
        DamagedSegment damaged = surveyed(0);

        assertThatIOException().isThrownBy(() -> rebuild(damaged, 48)).withMessageContaining("not compacted");

        Cleanings.clean(other.log(), 0, 64, offset -> offset % 2 == 0);
        assertThat(other.log().beginCleaning().advanceCleanPoint(48)).isTrue();
        rebuild(damaged, 48);
        assertThat(offsets(own.log())).isEqualTo(kept(0, RECORDS, offset -> offset % 2 == 0 || offset >= 48));
    }

    @Test
    void cleanedSegmentIsNotOfferedAsAnOriginal() throws IOException {
        Cleanings.clean(other.log(), 0, 16, offset -> offset > 3);
        ByteBuffer target = ByteBuffer.allocate(100);

        other.log().damage().readSegment(0, 0, target);

        assertThat(target.position()).isZero();
    }

    @Test
    void cleanPointFallsDurablyBeforeRemovedRecordsReturn() throws IOException {
        Cleanings.clean(own.log(), 16, 48, offset -> offset > 40);
        assertThat(own.log().beginCleaning().advanceCleanPoint(64)).isTrue();
        own.disk().forceDirectory(LogFixture.DIRECTORY);
        own.disk().flipBit(own.files(".log").get(1), 8 * 100);
        DamagedSegment damaged = surveyed(16);
        Random random = new Random(2);
        List<Operation> operations = new ArrayList<>();
        own.disk().setHook((operation, path) -> {
            operations.add(operation);
            SegmentLog found =
                    Cleanings.open(own.disk().afterPowerCut(Survival.SOME, random), LogFixture.DIRECTORY, checkpoint);
            if (!found.segmentFor(16).version().equals(damaged.version())) {
                assertThat(found.cleanPoint()).isLessThanOrEqualTo(16);
            }
        });

        rebuild(damaged, 0);

        // The simulated disk keeps the order of a directory's changes, but a real one need not.
        assertThat(operations).containsSubsequence(Operation.DELETE, Operation.FORCE_DIRECTORY, Operation.RENAME);
        assertThat(offsets(own.log())).contains(20L);
        assertThat(own.log().cleanPoint()).isEqualTo(16);
    }
}
