package io.mq.core.storage;

import static io.mq.core.storage.LogFixture.SEGMENT_BYTES;
import static io.mq.core.storage.LogFixture.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.BrokerException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a log with tiered segments and its cache. The test runs the downloads and the cache's clock itself. */
class ColdReadsTest {

    private static final int PER_SEGMENT = 16;
    private static final int SEGMENTS = 12;
    private static final int RECORDS = SEGMENTS * PER_SEGMENT + 1;

    private final SimulatedDisk cacheDisk = new SimulatedDisk();
    private final Map<TieredSegment, byte[]> objects = new LinkedHashMap<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private LogFixture fixture;
    private SegmentLog log;
    private SegmentCache cache;
    private int downloads;
    private boolean isReachable = true;

    @BeforeEach
    void tierAllCompleteSegments() throws IOException {
        fixture = LogFixture.create().append(RECORDS);
        log = fixture.log();
        for (LogTier.Pending each : log.tier().pending()) {
            TieredSegment segment = new TieredSegment(
                    new PartitionId(1, 0),
                    each.baseOffset(),
                    each.endOffset(),
                    each.bytes(),
                    TIME + each.baseOffset(),
                    TIME + each.endOffset() - 1,
                    false,
                    0);
            objects.put(segment, fixture.disk().content(each.file()));
            log.tier().add(segment);
            log.tier().evict(segment);
        }
        LogState state = fixture.forced();
        log.tier().beginCheckpoint(state);
        log.checkpointed(state);
        log.deleteObsolete();
        assertThat(fixture.files(".log")).hasSize(1);
        cacheDisk.createDirectories(Path.of("/mq"));
        useCache(4, 0);
    }

    private void useCache(long segments, long freeBytesMin) {
        SegmentCache.Source source = (segment, target) -> {
            downloads++;
            if (!isReachable) {
                throw new IOException("the store is down");
            }
            target.write(ByteBuffer.wrap(objects.get(segment)), 0);
        };
        var capacity = new SegmentCache.Capacity(segments * SEGMENT_BYTES, freeBytesMin, 0);
        cache = new SegmentCache(cacheDisk, Path.of("/mq/cache"), capacity, source, tasks::add, tasks::add);
        fixture.readTieredThrough(cache);
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            cache.tick();
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private boolean tryRead(LogCursor cursor) throws Exception {
        try {
            LogSlice slice = log.read(cursor, 1);
            assertThat(slice.batches().get(0).baseOffset()).isEqualTo(cursor.nextOffset());
            cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
            return true;
        } catch (SegmentNotCachedException e) {
            assertThat(e.ready()).isNotDone();
            return false;
        }
    }

    /** Reads the whole log, and returns how often the reader had to wait. */
    private int readAll() throws Exception {
        int misses = 0;
        for (LogCursor cursor = new LogCursor(0); cursor.nextOffset() < RECORDS; tick(1)) {
            misses += tryRead(cursor) ? 0 : 1;
            assertThat(misses).isLessThan(RECORDS);
        }
        return misses;
    }

    private void assertUnavailable(String cause) {
        assertThatThrownBy(() -> log.read(new LogCursor(0), 1))
                .isInstanceOfSatisfying(SegmentNotCachedException.class, e -> {
                    tick(1);
                    assertThatThrownBy(() -> e.ready().getNow(null))
                            .cause()
                            .isInstanceOf(BrokerException.class)
                            .hasMessageContaining(cause);
                });
    }

    @Test
    void sequentialReaderWaitsOnlyForTheFirstSegment() throws Exception {
        assertThat(readAll()).isEqualTo(1);
        assertThat(downloads).isEqualTo(SEGMENTS);
    }

    @Test
    void backwardReaderFreesTheSegmentsThatItHasFinished() throws Exception {
        for (long offset = RECORDS - 1; offset >= 0; offset--) {
            tryRead(new LogCursor(offset));
            tick(1);
            assertThat(tryRead(new LogCursor(offset))).as("offset %d", offset).isTrue();
        }
        assertThat(downloads).isEqualTo(SEGMENTS);
    }

    @Test
    void moreReadersThanPlacesFinishWithFewRepeatedDownloads() throws Exception {
        Map<LogCursor, Long> ends = new LinkedHashMap<>();
        objects.keySet().forEach(segment -> ends.put(new LogCursor(segment.baseOffset()), segment.endOffset()));
        for (int round = 0; round < RECORDS && !ends.isEmpty(); round++) {
            for (LogCursor cursor : ends.keySet()) {
                tryRead(cursor);
            }
            ends.entrySet().removeIf(reader -> reader.getKey().nextOffset() == reader.getValue());
            tick(5);
            assertThat(cacheDisk.files()).filteredOn(LogSegment::isLog).hasSizeLessThanOrEqualTo(4);
        }
        assertThat(ends).isEmpty();
        assertThat(downloads).isLessThanOrEqualTo(2 * SEGMENTS);
    }

    @Test
    void busyReaderDoesNotStarveAnother() throws Exception {
        useCache(1, 0);
        LogCursor other = new LogCursor(100);
        for (int i = 0; i < 60; i++) {
            tryRead(new LogCursor(0));
            tryRead(other);
            tick(1);
        }
        assertThat(other.nextOffset()).isGreaterThan(100);
    }

    @Test
    void lowDiskShrinksTheCacheToOneSegment() throws Exception {
        cacheDisk.setCapacity(10L * SEGMENT_BYTES);
        useCache(4, 20L * SEGMENT_BYTES);
        assertThat(readAll()).isGreaterThanOrEqualTo(SEGMENTS);
        assertThat(downloads).isEqualTo(SEGMENTS);
        tick(2);
        assertThat(cacheDisk.files()).isEmpty();
    }

    @Test
    void fullDiskAndFailedDownloadAreRetryable() throws Exception {
        cacheDisk.setCapacity(100);
        assertUnavailable("no room");
        cacheDisk.setCapacity(1 << 20);
        isReachable = false;
        assertUnavailable("the store is down");
        assertThat(cacheDisk.files()).isEmpty();
        isReachable = true;
        readAll();
    }

    @Test
    void corruptCachedCopyIsDownloadedAgain() throws Exception {
        tryRead(new LogCursor(0));
        tick(1);
        cacheDisk.files().stream().filter(LogSegment::isLog).forEach(file -> cacheDisk.flipBit(file, 1000));
        assertUnavailable("downloaded again");
        readAll();
    }

    @Test
    void sizesTimesAndRetentionNeedNoDownload() throws Exception {
        assertThat(log.sizeInBytes()).isEqualTo(RECORDS * 128L);
        assertThat(log.times().findAppendTime(21)).hasValue(TIME + 21);
        assertThat(log.times().offsetAtTime(TIME + 32)).isEqualTo(32);
        assertThat(log.times().offsetAtTime(TIME + RECORDS - 1)).isEqualTo(RECORDS - 1);
        Instant now = Instant.ofEpochMilli(TIME + 50);
        assertThat(Retention.newStart(log, Duration.ofMillis(10), Long.MAX_VALUE, now))
                .isEqualTo(32);
        assertThat(Retention.newStart(log, Duration.ofDays(1), SEGMENT_BYTES, now))
                .isEqualTo(RECORDS - 1 - PER_SEGMENT);
        tick(1);
        assertThat(downloads).isZero();
    }

    @Test
    void seekDownloadsOneSegmentAndOutlastsIt() throws Exception {
        assertThatThrownBy(() -> log.times().offsetAtTime(TIME + 37)).isInstanceOf(SegmentNotCachedException.class);
        tick(1);
        assertThat(log.times().offsetAtTime(TIME + 37)).isEqualTo(37);
        tick(3000);
        assertThat(cacheDisk.files()).isEmpty();
        assertThat(log.times().offsetAtTime(TIME + 37)).isEqualTo(37);
        assertThat(downloads).isEqualTo(1);
    }

    @Test
    void lookupByCreateTimeDownloadsOnlyTheSegmentThatHasTheTime() throws Exception {
        assertThat(log.times().offsetAtCreateTime(TIME + RECORDS - 1, 0)).isEqualTo(RECORDS - 1);
        assertThatThrownBy(() -> log.times().offsetAtCreateTime(TIME + 37, 0))
                .isInstanceOf(SegmentNotCachedException.class);
        tick(1);

        assertThat(log.times().offsetAtCreateTime(TIME + 37, 0)).isEqualTo(37);
        assertThat(log.times().offsetAtCreateTime(TIME + 37, 40)).isEqualTo(40);
        assertThat(downloads).isEqualTo(1);
    }

    @Test
    void latestCreateTimeIsKeptInTheRowAndInTheObjectsName() {
        TieredSegment row = new TieredSegment(new PartitionId(1, 0), 0, 5, 100, TIME, TIME, false, 7, Long.MAX_VALUE);

        assertThat(TieredSegment.fromBytes(row.toBytes())).isEqualTo(row);
        assertThat(TieredSegment.parse(row.objectName(), 100)).contains(row);
    }

    @Test
    void evictedCopyMayReappearAfterAPowerCut() throws Exception {
        TieredSegment second = log.tier().find(PER_SEGMENT).orElseThrow();
        fixture.disk().replace(LogSegment.logFile(LogFixture.DIRECTORY, PER_SEGMENT), objects.get(second));
        fixture = fixture.reopened(fixture.forced());
        log = fixture.log();
        objects.keySet().forEach(log.tier()::add);
        log.completeRecovery();
        useCache(4, 0);

        readAll();

        assertThat(downloads).isEqualTo(SEGMENTS - 1);
        assertThat(log.sizeInBytes()).isEqualTo(RECORDS * 128L);
        assertThat(log.tier().pending()).isEmpty();
        assertThat(log.tier().evictable().findFirst()).contains(second);
    }

    @Test
    void seekIgnoresAShortLocalCopy() throws Exception {
        byte[] second = objects.get(log.tier().find(PER_SEGMENT).orElseThrow());
        fixture.disk().replace(LogSegment.logFile(LogFixture.DIRECTORY, PER_SEGMENT), Arrays.copyOf(second, 128));
        fixture = fixture.reopened(fixture.forced());
        log = fixture.log();
        objects.keySet().forEach(log.tier()::add);
        useCache(4, 0);

        assertThatThrownBy(() -> log.times().offsetAtTime(TIME + 21)).isInstanceOf(SegmentNotCachedException.class);
        tick(1);
        assertThat(log.times().offsetAtTime(TIME + 21)).isEqualTo(21);
    }

    @Test
    void missingSegmentThatIsNotTieredAwaitsItsRepair() throws Exception {
        SegmentLog reopened = fixture.reopened(fixture.forced()).log();
        objects.keySet().stream().limit(SEGMENTS - 1).forEach(reopened.tier()::add);
        reopened.completeRecovery();
        assertThat(reopened.damage().awaitsRepair(reopened.tier().end())).isTrue();
    }
}
