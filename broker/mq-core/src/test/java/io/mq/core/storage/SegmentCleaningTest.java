package io.mq.core.storage;

import static io.mq.core.storage.Cleanings.kept;
import static io.mq.core.storage.Cleanings.offsets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.storage.repair.Scrubber;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import io.mq.core.storage.segment.SegmentGoneException;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replaces segments as compaction does. The log has four closed segments of 16 records, and an active one. */
class SegmentCleaningTest {

    private static final int RECORDS = 70;
    private static final LongPredicate THIRDS = offset -> offset % 3 == 0;

    private LogFixture fixture;
    private SegmentLog log;
    private LogState checkpoint;

    @BeforeEach
    void writeLog() throws IOException {
        use(LogFixture.create().append(RECORDS));
    }

    private void use(LogFixture written) throws IOException {
        fixture = written;
        log = fixture.log();
        log.completeRecovery();
        checkpoint = fixture.forced();
        log.checkpointed(checkpoint);
    }

    private static List<Long> cleanedBefore(long end) {
        return kept(0, RECORDS, THIRDS.or(offset -> offset >= end));
    }

    @Test
    void mergedSegmentServesReadsAndLookupsAlsoAfterARestart() throws Exception {
        Cleanings.clean(log, 0, 48, THIRDS);

        assertThat(fixture.files(".log")).hasSize(3);
        for (SegmentLog each : List.of(log, fixture.recovered(checkpoint).log())) {
            assertThat(offsets(each)).isEqualTo(cleanedBefore(48));
            assertThat(offsets(each, new LogCursor(20))).startsWith(21L, 24L);
            assertThat(each.times().offsetAtTime(LogFixture.TIME + 21)).isBetween(19L, 21L);
            assertThat(each.closedSegments())
                    .extracting(ClosedSegment::endOffset)
                    .containsExactly(48L, 64L);
            assertThat(each.closedSegments().get(0).maxTimeMillis()).isEqualTo(LogFixture.TIME + 47);
            assertThat(each.state()).isEqualTo(checkpoint);
        }
    }

    @Test
    void segmentsAreNotCleanedBeforeTheyAreCheckpointed() throws IOException {
        fixture.append(40);

        assertThat(log.closedSegments()).extracting(ClosedSegment::baseOffset).containsExactly(0L, 16L, 32L, 48L);
    }

    /** A state in which only the later replacement survives could have a deleted value without its tombstone. */
    @Test
    void powerFailureAtAnyOperationKeepsAPrefixOfTheReplacements() throws Exception {
        Random random = new Random(3);
        List<List<Long>> allowed =
                List.of(cleanedBefore(0), cleanedBefore(32), cleanedBefore(48), kept(0, RECORDS, at -> at >= 48));
        Set<List<Long>> seen = new HashSet<>();
        for (Survival survival : Survival.values()) {
            writeLog();
            fixture.disk().setHook((operation, path) -> {
                LogFixture found = LogFixture.open(fixture.disk().afterPowerCut(survival, random), checkpoint);
                found.log().completeRecovery();
                found.log().damage().checkFiles();
                List<Long> offsets = offsets(found.log());
                assertThat(offsets)
                        .as("before %s of %s, %s survives", operation, path, survival)
                        .isIn(allowed);
                assertThat(found.log().cleanPoint() == 0 || !offsets.contains(47L))
                        .isTrue();
                assertThat(found.files(".log")).hasSameSizeAs(found.log().segments());
                assertThat(found.files(".rewritten")).isEmpty();
                assertThat(found.damaged()).isEmpty();
                seen.add(offsets);
            });
            Cleanings.clean(log, 0, 32, THIRDS);
            Cleanings.clean(log, 32, 48, THIRDS);
            assertThat(log.beginCleaning().advanceCleanPoint(48)).isTrue();
            Cleanings.clean(log, 0, 48, offset -> false);
        }

        assertThat(seen).hasSameSizeAs(allowed);
    }

    @Test
    void failureOfAnyOperationLeavesTheLogWholeAndALaterPassSucceeds() throws Exception {
        for (int failing = 0; ; failing++) {
            writeLog();
            int[] left = {failing};
            fixture.disk().setHook((operation, path) -> {
                if (left[0]-- == 0) {
                    throw new IOException("injected");
                }
            });
            try {
                Cleanings.clean(log, 0, 32, THIRDS);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("injected");
            }
            if (left[0] >= 0) {
                break;
            }
            assertThat(offsets(log)).isIn(cleanedBefore(0), cleanedBefore(32));
            fixture.damaged().forEach(log.storage().damaged()::remove);
            Cleanings.clean(log, 0, 48, THIRDS);
            LogFixture found =
                    LogFixture.open(fixture.disk().afterPowerCut(Survival.NOTHING, new Random(1)), checkpoint);
            assertThat(offsets(found.log())).isEqualTo(cleanedBefore(48));
        }
    }

    @Test
    void restartFsyncsAReplacementBeforeItDeletesTheInputs() throws Exception {
        SegmentRewrite rewrite = Cleanings.rewrite(log.beginCleaning(), 0, 32, THIRDS);
        fixture.disk().setHook((operation, path) -> {
            if (operation == Operation.FORCE_DIRECTORY) {
                throw new IOException("the process dies");
            }
        });
        assertThatIOException().isThrownBy(rewrite::tryReplace);
        List<Operation> operations = new ArrayList<>();
        fixture.disk().setHook((operation, path) -> operations.add(operation));

        assertThat(offsets(fixture.recovered(checkpoint).log())).isEqualTo(cleanedBefore(32));
        assertThat(operations.indexOf(Operation.FORCE_DIRECTORY)).isBetween(0, operations.indexOf(Operation.DELETE));
    }

    /** The payload holds a batch that lies at the cursor's old position once the first record has been removed. */
    @Test
    void cachedPositionIsNotUsedInAnotherVersion() throws Exception {
        RecordBatch forged = RecordBatch.of(List.of(Records.record("forged")));
        forged.stamp(1);
        LogFixture written = LogFixture.create();
        written.append(LogFixture.TIME, "x".repeat(100));
        for (int padding = 0; ; padding++) {
            ByteBuffer payload = ByteBuffer.allocate(padding + forged.sizeInBytes());
            RecordBatch carrier = RecordBatch.of(List.of(new Record(
                    Optional.empty(),
                    payload.position(padding).put(forged.bytes()).flip(),
                    List.of())));
            // The sparse batch has two more bytes, for the gap.
            if (carrier.sizeInBytes() + 2 - forged.sizeInBytes()
                    == written.log().state().activeBytes()) {
                written.log().append(carrier);
                break;
            }
        }
        use(written.append(RECORDS - 2));
        LogCursor cursor = new LogCursor(0);
        LogSlice first = log.read(cursor, 1);
        cursor.moveTo(1, first, first.sizeInBytes());

        Cleanings.clean(log, 0, 32, offset -> offset > 0);

        assertThat(log.read(cursor, 1).batches().get(0).baseOffset()).isZero();
    }

    @Test
    void tailCacheDoesNotServeRemovedRecords() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        use(LogFixture.open(disk, disk, LogFixture.SEGMENT_BYTES, 1 << 20, LogState.NEW)
                .append(RECORDS));
        long before = log.replacements().contentVersion();

        Cleanings.clean(log, 0, 32, THIRDS);

        assertThat(offsets(log)).isEqualTo(cleanedBefore(32));
        assertThat(log.replacements().contentVersion()).isNotEqualTo(before);
    }

    @Test
    void replacementIsRefusedOnceAnInputIsGoneOrARepairHasOutdatedThePass() throws Exception {
        CleaningPass pass = log.beginCleaning();
        try (SegmentRewrite late = Cleanings.rewrite(pass, 0, 32, THIRDS)) {
            Cleanings.clean(log, 16, 48, THIRDS);
            assertThat(late.tryReplace()).isFalse();
        }
        assertThatExceptionOfType(SegmentGoneException.class)
                .isThrownBy(() -> pass.segments().get(1).scan(0, batch -> true));
        assertThat(pass.advanceCleanPoint(48)).isTrue();
        try (SegmentRewrite late = Cleanings.rewrite(pass, 48, 64, THIRDS)) {
            log.lowerCleanPoint(16);
            assertThat(late.tryReplace()).isFalse();
        }

        assertThat(pass.advanceCleanPoint(64)).isFalse();
        assertThat(fixture.recovered(checkpoint).log().cleanPoint()).isEqualTo(16);
        assertThat(fixture.damaged()).isEmpty();
        assertThat(fixture.files(".rewritten")).isEmpty();
    }

    @Test
    void passOverADeletedLogLeavesNoFile() throws Exception {
        CleaningPass pass = log.beginCleaning();
        log.delete();

        assertThat(pass.advanceCleanPoint(16)).isFalse();
        assertThatIOException().isThrownBy(() -> Cleanings.rewrite(pass, 0, 16, THIRDS));
        assertThat(fixture.disk().files()).isEmpty();
    }

    @Test
    void incompleteReplacementIsRejected() throws Exception {
        try (SegmentRewrite rewrite = log.beginCleaning().rewrite(log.closedSegments())) {
            log.closedSegments().get(0).scan(0, batch -> {
                rewrite.append(batch);
                return true;
            });
            assertThatIOException().isThrownBy(rewrite::finish).withMessageContaining("offset 16 instead of 64");
        }
    }

    @Test
    void cleaningNeedsFreeSpace() throws Exception {
        fixture.disk().setCapacity(fixture.disk().usedBytes() + 3000);

        assertThatIOException()
                .isThrownBy(() -> Cleanings.clean(log, 0, 32, THIRDS))
                .withMessageContaining("free some disk space");
        assertThat(offsets(log)).isEqualTo(cleanedBefore(0));
    }

    @Test
    void segmentIsNotMergedOverAMissingSuccessor() throws Exception {
        LogSegment.sealed(fixture.files(), LogFixture.DIRECTORY, SegmentVersion.original(16), 0)
                .delete();
        LogFixture found = fixture.recovered(checkpoint);

        assertThatExceptionOfType(CorruptFileException.class)
                .isThrownBy(() -> Cleanings.clean(found.log(), 0, 48, THIRDS));
        assertThat(found.log().closedSegments().get(0).awaitsRepair()).isTrue();
    }

    @Test
    void logStartMayLieWithinAMergedSegment() throws Exception {
        Cleanings.clean(log, 0, 48, THIRDS);
        log.advanceStart(32);
        use(fixture.recovered(fixture.forced()));
        log.deleteObsolete();

        assertThat(offsets(log)).startsWith(33L, 36L);
        assertThat(SegmentFile.of(fixture.disk(), LogFixture.DIRECTORY, checkpoint))
                .hasSize(3);
    }

    @Test
    void missingSegmentKeepsItsVersionOrHasAnUnknownOne() throws Exception {
        Cleanings.clean(log, 0, 32, THIRDS);
        Cleanings.clean(log, 32, 48, THIRDS);
        Path first = fixture.files(".log").get(0);
        fixture.disk().delete(first);
        LogFixture withIndex = fixture.recovered(checkpoint);
        withIndex.log().damage().checkFiles();
        assertThat(withIndex.damaged()).extracting(DamagedSegment::file).containsExactly(first);

        fixture.disk().delete(fixture.files(".index").get(0));
        assertThat(fixture.recovered(checkpoint).damaged())
                .extracting(DamagedSegment::version)
                .containsExactly(SegmentVersion.unknown(0));
    }

    @Test
    void checkpointFromBeforeACleaningIsRefused() throws Exception {
        Cleanings.clean(log, 0, 32, THIRDS);
        List<Path> before = fixture.files(".log");

        assertThatExceptionOfType(CorruptFileException.class)
                .isThrownBy(() -> fixture.recovered(LogState.NEW))
                .withMessageContaining("compacted after a later checkpoint");
        assertThat(fixture.files(".log")).isEqualTo(before);
    }

    @Test
    void supersededFilesAreNeitherSentNorInspected() throws Exception {
        try (SegmentRewrite rewrite = Cleanings.rewrite(log.beginCleaning(), 0, 48, THIRDS)) {
            assertThat(rewrite.tryReplace()).isTrue();
        }

        assertThat(fixture.files(".log")).hasSize(6);
        assertThat(SegmentFile.of(fixture.disk(), LogFixture.DIRECTORY, checkpoint))
                .hasSize(3);
        assertThat(LogInspection.inspect(fixture.disk(), LogFixture.DIRECTORY))
                .hasSize(3)
                .allMatch(report -> report.damage().isEmpty());
    }

    @Test
    void encryptionGivesACleanedSegmentANewName() throws Exception {
        Cleanings.clean(log, 0, 32, THIRDS);
        Path before = fixture.files(".log").get(0);
        try (PlainSegmentRewrite rewrite =
                PlainSegmentRewrite.ofOldestPlain(log, 0, batch -> batch).orElseThrow()) {
            assertThat(rewrite.advance(1 << 20)).isFalse();
            assertThat(rewrite.advance(1 << 20)).isTrue();
            assertThat(rewrite.output().tryReplace()).isTrue();
        }

        assertThat(offsets(fixture.recovered(checkpoint).log())).isEqualTo(cleanedBefore(32));
        assertThat(fixture.files(".log")).hasSize(4).doesNotContain(before);
    }

    @Test
    void scrubberAcceptsSegmentsThatAreReplacedDuringItsPass() throws Exception {
        Scrubber scrubber = new Scrubber(() -> List.of(log));
        scrubber.advance(300);
        Cleanings.clean(log, 0, 48, THIRDS);
        scrubber.advance(1 << 20);
        scrubber.advance(1 << 20);

        assertThat(scrubber.passes()).isEqualTo(2);
        assertThat(fixture.damaged()).isEmpty();
    }
}
