package io.mq.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rewrites segments while readers are using them. The rewrite makes each batch longer. */
class SegmentRewriteTest {

    private static final int RECORDS = 60;

    private LogFixture fixture;
    private LogState checkpoint;

    @BeforeEach
    void writeLog() throws IOException {
        fixture = LogFixture.create().append(RECORDS);
        checkpoint = fixture.forced();
        fixture.log().checkpointed(checkpoint);
    }

    /** Simulates encryption: the payload gets longer, and the record keeps its number. */
    private static RecordBatch longer(RecordBatch batch) {
        int number = (int) batch.baseOffset();
        RecordBatch longer =
                RecordBatch.of(List.of(Records.record(LogFixture.payload(number) + "x".repeat(number % 7 * 13))));
        longer.stampAppendTime(batch.appendTimeMillis());
        longer.stamp(batch.baseOffset());
        return longer;
    }

    private static void rewriteOldest(SegmentLog log) throws IOException {
        try (PlainSegmentRewrite rewrite = PlainSegmentRewrite.ofOldestPlain(log, 0, SegmentRewriteTest::longer)
                .orElseThrow()) {
            while (!rewrite.advance(300)) {
                assertThat(rewrite.bytes()).isPositive();
            }
            rewrite.output().tryReplace();
        }
    }

    private static List<Integer> numbers(LogFixture fixture, long from) throws IOException {
        try {
            return fixture.payloadsFrom(from, 500).stream()
                    .map(payload -> Integer.parseInt(
                            payload.substring("record ".length(), 12).strip()))
                    .toList();
        } catch (OffsetOutOfRangeException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Integer> numbersFrom(int from) {
        return IntStream.range(from, RECORDS).boxed().toList();
    }

    @Test
    void lookupsByOffsetAndTimeWorkAfterRewriteAndRestart() throws Exception {
        int before = fixture.disk().content(fixture.files(".log").get(0)).length;
        rewriteOldest(fixture.log());
        assertThat(fixture.disk().content(fixture.files(".log").get(0)).length).isGreaterThan(before);
        for (LogFixture each : List.of(fixture, fixture.recovered(checkpoint))) {
            for (int offset = 0; offset < RECORDS; offset++) {
                assertThat(numbers(each, offset)).isEqualTo(numbersFrom(offset));
                assertThat(each.log().times().offsetAtTime(LogFixture.TIME + offset))
                        .isEqualTo(offset);
            }
            assertThat(each.log().sizeInBytes())
                    .isEqualTo(each.files(".log").stream()
                            .mapToLong(file -> each.disk().content(file).length)
                            .sum());
        }
    }

    /** After the rewrite, the cursor's cached file position is stale, because it refers to the old file. */
    @Test
    void readerContinuesAtItsOffsetAfterARewrite() throws Exception {
        for (int offset = 1; offset < 14; offset++) {
            LogFixture each = LogFixture.create().append(RECORDS);
            each.log().checkpointed(each.forced());
            LogCursor cursor = new LogCursor(0);
            List<Long> offsets = new ArrayList<>();
            while (offsets.size() < RECORDS) {
                LogSlice slice = each.log().read(cursor, 128);
                slice.batches().forEach(batch -> offsets.add(batch.baseOffset()));
                cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
                if (cursor.nextOffset() == offset) {
                    rewriteOldest(each.log());
                }
            }
            assertThat(offsets)
                    .isEqualTo(
                            IntStream.range(0, RECORDS).mapToObj(i -> (long) i).toList());
        }
    }

    /**
     * Reads the log before each disk operation of the rewrite, both with a new cursor and with a cursor that has a
     * cached file position.
     */
    @Test
    void allRecordsStayReadableDuringARewrite() throws Exception {
        int[] reads = new int[1];
        LogCursor placed = new LogCursor(0);
        LogSlice first = fixture.log().read(placed, 128);
        boolean[] isReading = new boolean[1];
        fixture.disk().setHook((operation, path) -> {
            if (isReading[0]) {
                return;
            }
            isReading[0] = true;
            assertThat(numbers(fixture, 5)).isEqualTo(numbersFrom(5));
            placed.moveTo(1, first, first.sizeInBytes());
            assertThat(firstOffset(placed)).isEqualTo(1);
            reads[0]++;
            isReading[0] = false;
        });
        rewriteOldest(fixture.log());
        fixture.disk().setHook((operation, path) -> {});
        assertThat(reads[0]).isGreaterThan(5);
    }

    private long firstOffset(LogCursor cursor) throws IOException {
        try {
            return fixture.log().read(cursor, 128).batches().get(0).baseOffset();
        } catch (OffsetOutOfRangeException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void powerFailureLeavesEitherTheOldOrTheNewFile() throws Exception {
        Random random = new Random(7);
        int[] cuts = new int[1];
        for (Survival survival : Survival.values()) {
            writeLog();
            fixture.disk().setHook((operation, path) -> {
                cuts[0]++;
                SimulatedDisk found = fixture.disk().afterPowerCut(survival, random);
                LogFixture recovered = LogFixture.open(found, checkpoint);
                recovered.log().completeRecovery();
                assertThat(numbers(recovered, 0))
                        .as("power cut before %s of %s, %s survives", operation, path, survival)
                        .isEqualTo(numbersFrom(0));
                assertThat(numbers(recovered, 9)).isEqualTo(numbersFrom(9));
                assertThat(recovered.files(".rewritten")).isEmpty();
            });
            rewriteOldest(fixture.log());
            fixture.disk().setHook((operation, path) -> {});
        }
        assertThat(cuts[0]).isGreaterThan(20);
    }

    @Test
    void corruptSegmentIsLeftUnchanged() throws IOException {
        byte[] content = fixture.disk().content(fixture.files(".log").get(0)).clone();
        content[500] ^= 1;
        fixture.disk().setContent(fixture.files(".log").get(0), content);
        assertThatExceptionOfType(CorruptFileException.class).isThrownBy(() -> rewriteOldest(fixture.log()));
        assertThat(ByteBuffer.wrap(fixture.disk().content(fixture.files(".log").get(0))))
                .isEqualTo(ByteBuffer.wrap(content));
        assertThat(fixture.files(".rewritten")).isEmpty();
    }

    @Test
    void rewriteDoesNotRestoreASegmentDeletedByRetention() throws Exception {
        Optional<PlainSegmentRewrite> begun =
                PlainSegmentRewrite.ofOldestPlain(fixture.log(), 0, SegmentRewriteTest::longer);
        try (PlainSegmentRewrite rewrite = begun.orElseThrow()) {
            assertThat(rewrite.advance(10_000)).isFalse();
            fixture.log().advanceStart(30);
            fixture.log().checkpointed(fixture.forced());
            fixture.log().deleteObsolete();
            assertThat(rewrite.advance(10_000)).isTrue();
            rewrite.output().tryReplace();
        } catch (NoSuchFileException e) {
            // Also acceptable: the rewrite fails because the segment's file has been deleted.
        }
        assertThat(fixture.files(".log").get(0).toString()).doesNotContain("/00000000000000000000");
        assertThat(numbers(fixture, 30)).isEqualTo(numbersFrom(30));
    }

    @Test
    void segmentsAreNotRewrittenBeforeTheyAreCheckpointed() throws IOException {
        LogFixture unknown = LogFixture.create().append(RECORDS);
        assertThat(PlainSegmentRewrite.ofOldestPlain(unknown.log(), 0, SegmentRewriteTest::longer))
                .isEmpty();
    }
}
