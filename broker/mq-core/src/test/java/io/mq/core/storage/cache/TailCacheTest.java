package io.mq.core.storage.cache;

import static io.mq.core.storage.LogFixture.expected;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.batch.Seeds;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.WatchedDisk;
import io.mq.core.storage.LogFixture;
import io.mq.core.storage.LogState;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Readers at the end of a log are served from memory, and get what they would get from the file. */
class TailCacheTest {

    /** The size of ten batches of one record, including the cache's overhead. */
    private static final int TEN_BATCHES = 10 * (128 + 200);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final WatchedDisk watched = new WatchedDisk(disk);

    private LogFixture open(long tailBytesMax) throws IOException {
        return LogFixture.open(disk, watched, LogFixture.SEGMENT_BYTES, tailBytesMax, LogState.NEW);
    }

    private static LogSlice readTail(LogFixture fixture, long offset, int bytesMax) {
        return fixture.log().readTail(new LogCursor(offset), bytesMax, ByteBuffer::allocate);
    }

    private void forbidReads() {
        watched.setWatcher((file, bytesMax) -> {
            throw new IOException("read of " + file);
        });
    }

    @Test
    void newestBatchesAreReadWithoutDiskAccess() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(50);
        forbidReads();
        assertThat(fixture.payloadsFrom(40, 1)).isEqualTo(expected(40, 50));
        assertThat(fixture.payloadsFrom(44, 100_000)).isEqualTo(expected(44, 50));
    }

    @Test
    void cachedBatchDoesNotRetainItsLargerSourceBuffer() throws Exception {
        LogFixture fixture = open(TEN_BATCHES);
        ByteBuffer batch = RecordBatch.of(List.of(Records.record("small"))).bytes();
        ByteBuffer block = ByteBuffer.allocate(1 << 20).put(batch).flip();
        fixture.log().append(RecordBatch.wrap(block));
        fixture.log().reveal();

        assertThat(readTail(fixture, 0, 1000).bytes().array()).hasSize(block.limit());
        assertThat(fixture.payloads()).containsExactly("small");
    }

    @Test
    void oldestBatchesAreEvictedFirst() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(50);
        assertThat(readTail(fixture, 39, 1000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 40, 1000).isEmpty()).isFalse();
        fixture.append(1);
        assertThat(readTail(fixture, 40, 1000).isEmpty()).isTrue();
        assertThat(fixture.payloads()).isEqualTo(expected(0, 51));
    }

    @Test
    void oldBatchesAreEvictedWithinTheBudget() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(1).append(1);

        fixture.append(LogFixture.TIME + 1 + TailCache.AGE_MILLIS_MAX, "later");
        fixture.log().reveal();

        assertThat(readTail(fixture, 0, 1000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 1, 1000).batches()).hasSize(2);
    }

    @Test
    void zeroBudgetDisablesTheCache() throws Exception {
        LogFixture fixture = open(0).append(50);
        assertThat(readTail(fixture, 49, 1000).isEmpty()).isTrue();
    }

    @Test
    void batchIsNotCachedUntilFlushed() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(3);
        fixture.append(LogFixture.TIME, "unseen");
        fixture.log().forceIntoSegment(1);
        assertThat(readTail(fixture, 3, 1000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 2, 1000).batches()).hasSize(1);
    }

    @Test
    void largeBatchIsNotCached() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(3);
        fixture.append(LogFixture.TIME, "x".repeat(TEN_BATCHES / 8));
        fixture.append(LogFixture.TIME, "small");
        fixture.log().reveal();
        assertThat(readTail(fixture, 2, 100_000).batches()).hasSize(1);
        assertThat(readTail(fixture, 3, 100_000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 4, 100_000).batches()).hasSize(1);
        assertThat(fixture.payloads()).hasSize(5);
    }

    @Test
    void offsetsOutsideTheLogAreNotServedFromTheCache() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(5);
        fixture.log().advanceStart(3);
        assertThat(readTail(fixture, 2, 1000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 3, 1000).isEmpty()).isFalse();
        assertThat(readTail(fixture, 5, 1000).isEmpty()).isTrue();
        assertThat(readTail(fixture, 6, 1000).isEmpty()).isTrue();
    }

    @Test
    void corruptCachedBatchIsReadFromTheFile() throws Exception {
        LogFixture fixture = open(TEN_BATCHES).append(5);
        ByteBuffer bytes = readTail(fixture, 4, 1).batches().get(0).bytes();
        bytes.put(100, (byte) ~bytes.get(100));
        assertThat(readTail(fixture, 4, 1).isEmpty()).isTrue();
        assertThat(fixture.payloadsFrom(4, 1)).isEqualTo(expected(4, 5));
    }

    @Test
    void corruptOffsetWithinAnEntrySkipsNoMessage() throws Exception {
        LogFixture fixture = open(8 * TEN_BATCHES);
        for (String payload : List.of("a", "b", "c")) {
            fixture.append(LogFixture.TIME, payload);
        }
        fixture.log().reveal();

        readTail(fixture, 1, 1).batches().get(0).stamp(0);

        assertThat(fixture.payloadsFrom(1, 1)).containsExactly("b", "c");
    }

    @Test
    void cachedReadsMatchFileReads() {
        AtomicInteger compared = new AtomicInteger();
        Seeds.forEach(20, random -> {
            SimulatedDisk other = new SimulatedDisk();
            LogFixture fixture = LogFixture.open(other, other, LogFixture.SEGMENT_BYTES, 3 * TEN_BATCHES, LogState.NEW);
            for (int i = 0; i < 60; i++) {
                String[] payloads = new String[1 + random.nextInt(3)];
                Arrays.setAll(payloads, k -> "x".repeat(random.nextInt(200)));
                fixture.append(LogFixture.TIME + i, payloads);
                if (random.nextInt(3) == 0) {
                    fixture.log().reveal();
                }
            }
            fixture.log().reveal();
            LogFixture fromFile = fixture.reopened(fixture.forced());
            for (long offset = 0; offset < fixture.log().end(); offset++) {
                int bytesMax = random.nextInt(3000);
                LogSlice newest = readTail(fixture, offset, bytesMax);
                if (!newest.isEmpty()) {
                    compared.incrementAndGet();
                    assertSameAsInFile(newest, fromFile.log().read(new LogCursor(offset), bytesMax));
                }
            }
        });
        assertThat(compared).as("slices compared").hasPositiveValue();
    }

    private static void assertSameAsInFile(LogSlice found, LogSlice inFile) {
        assertThat(found.segmentBase()).isEqualTo(inFile.segmentBase());
        assertThat(found.position()).isEqualTo(inFile.position());
        assertThat(found.batches()).hasSameSizeAs(inFile.batches());
        assertThat(found.bytes()).isEqualTo(inFile.bytes());
    }
}
