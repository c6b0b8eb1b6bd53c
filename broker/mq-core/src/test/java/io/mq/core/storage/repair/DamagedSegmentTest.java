package io.mq.core.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.batch.RecordBatch;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.WatchedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.LogFixture;
import io.mq.core.storage.PlainSegmentRewrite;
import io.mq.core.storage.Retention;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.storage.segment.LogCursor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log has the segments 0-15, 16-31, 32-47 and 48-55, with batches of 128 bytes. */
class DamagedSegmentTest {

    private static final int RECORDS = 56;

    static final BatchEncryption NO_KEYS = new BatchEncryption() {
        @Override
        public boolean isAuthentic(RecordBatch batch) {
            return true;
        }

        @Override
        public RecordBatch convert(RecordBatch batch, boolean isEncrypted) {
            return batch;
        }
    };

    private LogFixture fixture;
    private SimulatedDisk disk;
    private SegmentLog log;
    private List<Path> files;

    @BeforeEach
    void writeLog() throws IOException {
        LogFixture written = LogFixture.create().append(RECORDS);
        fixture = written.recovered(written.forced());
        disk = fixture.disk();
        log = fixture.log();
        files = fixture.files(".log");
    }

    static SegmentRepair repair(DamagedSegment damaged) {
        return new SegmentRepair(damaged, NO_KEYS);
    }

    private DamagedSegment surveyed(long offset) throws IOException {
        assertThatIOException().isThrownBy(() -> log.read(new LogCursor(offset), 1));
        DamagedSegment damaged = fixture.damaged().get(0);
        repair(damaged).survey();
        return damaged;
    }

    private static SegmentRepair.Copy damagedIn(int batch, byte[] sound) {
        byte[] copy = sound.clone();
        copy[128 * batch + 100] ^= 1;
        return content(copy);
    }

    private static SegmentRepair.Copy content(byte[] bytes) {
        return () -> new ByteArrayInputStream(bytes);
    }

    @Test
    void copyIsUsedBeyondAHole() throws Exception {
        byte[] sound = disk.content(files.get(1));
        byte[] copy = sound.clone();
        Arrays.fill(copy, 128 * 3, 128 * 5, (byte) 0);
        disk.delete(files.get(1));
        DamagedSegment damaged = surveyed(16);

        repair(damaged).patch(content(copy));

        assertThat(damaged.ranges()).hasToString("[19 to 20]");
        assertThat(log.read(new LogCursor(21), 10_000).nextOffset()).isEqualTo(32);
    }

    @Test
    void shiftedCopyOverwritesNoSoundBatch() throws IOException {
        byte[] sound = disk.content(files.get(1));
        byte[] local = sound.clone();
        Arrays.fill(local, 128 * 3, 128 * 5, (byte) 0);
        disk.setContent(files.get(1), local);
        byte[] copy = Arrays.copyOf(local, sound.length + 64);
        System.arraycopy(sound, 128 * 4, copy, 128 * 4 + 64, sound.length - 128 * 4);
        DamagedSegment damaged = surveyed(19);

        assertThatIOException().isThrownBy(() -> repair(damaged).patch(content(copy)));

        assertThat(disk.content(files.get(1))).isEqualTo(local);
    }

    @Test
    void twoDamagedCopiesRepairAMissingFile() throws IOException {
        byte[] sound = disk.content(files.get(1));
        disk.delete(files.get(1));
        DamagedSegment damaged = surveyed(16);
        repair(damaged).patch(damagedIn(3, sound));
        assertThat(damaged.ranges()).hasToString("[19 to 19]");
        repair(damaged).patch(damagedIn(1, sound));
        assertThat(damaged.ranges()).isEmpty();
        assertThat(disk.content(files.get(1))).isEqualTo(sound);
    }

    @Test
    void copyWithOtherMessagesIsRefused() throws IOException {
        LogFixture other = LogFixture.create();
        other.append(LogFixture.TIME + 5, LogFixture.payload(5));
        other.log().reveal();
        disk.flipBit(files.get(0), 8 * 100);
        DamagedSegment damaged = surveyed(0);
        assertThatIOException()
                .isThrownBy(() -> repair(damaged).patch(content(other.disk().content(files.get(0)))))
                .withMessageContaining("other messages");
    }

    @Test
    void checkpointSavesAnActiveSegmentThatWasDeletedWhileOpen() throws Exception {
        fixture.append(1);
        disk.delete(files.get(3));
        fixture.append(1);
        assertThat(fixture.recovered(fixture.forced()).payloads()).hasSize(RECORDS + 2);
    }

    @Test
    void appendsContinueWithoutTheDirectory() throws Exception {
        disk.deleteTree(LogFixture.DIRECTORY);
        fixture.append(2).forced();
        assertThat(fixture.payloadsFrom(RECORDS, 500)).hasSize(2);
    }

    @Test
    void retentionAndLookupsByTimePassDamagedSegments() throws IOException {
        disk.delete(files.get(0));
        disk.setContent(files.get(1), new byte[LogFixture.SEGMENT_BYTES]);
        Instant time = Instant.ofEpochMilli(LogFixture.TIME + 40);
        assertThat(log.times().offsetAtTime(time.toEpochMilli())).isEqualTo(40);
        assertThat(Retention.newStart(log, Duration.ZERO, Long.MAX_VALUE, time)).isEqualTo(32);
        assertThat(Retention.newStart(log, Duration.ofMillis(30), Long.MAX_VALUE, time))
                .isZero();
    }

    @Test
    void truncatedSegmentWithoutIndexIsReadableUpToTheDamage() throws Exception {
        disk.delete(fixture.files(".index").get(0));
        disk.setContent(files.get(0), Arrays.copyOf(disk.content(files.get(0)), 5 * 128));
        assertThat(log.read(new LogCursor(2), 10_000).nextOffset()).isEqualTo(5);
        assertThat(log.damage().skip(5)).isEqualTo(16);
    }

    @Test
    void unreadableIndexStopsNeitherReadsNorAppends() throws Exception {
        WatchedDisk watched = new WatchedDisk(disk);
        watched.setWatcher((file, bytesMax) -> {
            if (file.toString().endsWith("index")) {
                throw new IOException("Input/output error");
            }
        });
        assertThat(LogFixture.open(disk, watched, log.state()).append(20).payloads())
                .hasSize(RECORDS + 20);
    }

    @Test
    void rewriteSkipsADamagedSegment() throws IOException {
        disk.delete(files.get(0));
        try (PlainSegmentRewrite rewrite =
                PlainSegmentRewrite.ofOldestPlain(log, 0, batch -> batch).orElseThrow()) {
            assertThat(rewrite.advance(1)).isFalse();
        }
        assertThat(log.damage().awaitsRepair(0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingFileAfterTheTieredPartIsRepairable(boolean isUploadAppliedLate) throws Exception {
        byte[] sound = disk.content(files.get(1));
        disk.delete(files.get(1));
        fixture = LogFixture.open(disk, disk, log.state());
        log = fixture.log();
        TieredSegment uploaded = new TieredSegment(new PartitionId(1, 0), 0, 16, sound.length, 0, 0, false, 0);
        if (isUploadAppliedLate) {
            log.completeRecovery();
            log.tier().add(uploaded);
            // The first report is about the predecessor, which is sound.
            surveyed(16).resolved();
        } else {
            log.tier().add(uploaded);
            log.completeRecovery();
        }

        repair(surveyed(16)).patch(content(sound));

        assertThat(fixture.payloads()).hasSize(RECORDS);
    }

    @Test
    void repairThatTheDiskDoesNotKeepIsAFailure() throws IOException {
        WatchedDisk watched = new WatchedDisk(disk);
        fixture = LogFixture.open(disk, watched, log.state());
        log = fixture.log();
        log.segmentFor(0).setEncrypted(false);
        watched.setWatcher((file, bytesMax) -> {
            if (file.equals(files.get(0))) {
                throw new IOException("Input/output error");
            }
        });
        DamagedSegment damaged = surveyed(0);

        assertThatIOException()
                .isThrownBy(() -> repair(damaged).patch(content(disk.content(files.get(0)))))
                .withMessageContaining("still unreadable");
    }

    @Test
    void replicaThatCannotSendItsCopyReportsIt() throws IOException {
        disk.delete(files.get(0));

        assertThatIOException().isThrownBy(() -> log.damage().readSegment(0, 0, ByteBuffer.allocate(1)));

        assertThat(log.damage().awaitsRepair(0)).isTrue();
    }
}
