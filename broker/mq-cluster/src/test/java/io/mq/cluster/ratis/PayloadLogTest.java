package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadLogTest {

    private static final Path DIRECTORY = Path.of("/raft/payloads/0");
    private static final int PAYLOAD_BYTES = 1500;

    /** Each file holds three payloads. */
    private static final int FILE_BYTES = 3 * PAYLOAD_BYTES;

    private final SimulatedDisk disk = new SimulatedDisk();
    private PayloadLog log;

    @BeforeEach
    void open() throws IOException {
        log = open(disk);
    }

    private static PayloadLog open(SimulatedDisk disk) throws IOException {
        return PayloadLog.open(disk, DIRECTORY, FILE_BYTES, Runnable::run);
    }

    private static TermIndex entry(long index) {
        return TermIndex.valueOf(1, index);
    }

    private static ByteString payload(TermIndex entry) {
        byte[] bytes = new byte[PAYLOAD_BYTES];
        new Random(1000 * entry.getTerm() + entry.getIndex()).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private CompletableFuture<Void> append(TermIndex entry) {
        return log.append(entry, payload(entry));
    }

    private void append(long first, long last) {
        for (long index = first; index <= last; index++) {
            assertThat(append(entry(index))).isCompleted();
        }
    }

    private static void assertHas(PayloadLog log, long first, long last) throws IOException {
        for (long index = first; index <= last; index++) {
            assertThat(log.read(entry(index))).as("entry %d", index).contains(payload(entry(index)));
        }
    }

    @Test
    void createsNoFilesBeforeFirstPayload() throws IOException {
        log.releaseBefore(10);
        assertThat(disk.exists(DIRECTORY)).isFalse();
        assertThat(log.read(entry(1))).isEmpty();
    }

    @Test
    void queuedPayloadsAreReadableAndShareOneFsync() throws IOException {
        List<Runnable> writer = new ArrayList<>();
        List<Operation> operations = new ArrayList<>();
        disk.setHook((operation, path) -> operations.add(operation));
        log = PayloadLog.open(disk, DIRECTORY, FILE_BYTES, writer::add);
        List<CompletableFuture<Void>> forced = List.of(append(entry(1)), append(entry(2)));
        assertThat(forced).noneMatch(CompletableFuture::isDone);
        assertHas(log, 1, 2);

        writer.forEach(Runnable::run);

        assertThat(forced).allSatisfy(each -> assertThat(each).isCompleted());
        assertThat(operations).containsOnlyOnce(Operation.FORCE);
        assertHas(log, 1, 2);
        assertThat(log.bytes()).isEqualTo(2 * PAYLOAD_BYTES);
    }

    /** The tested operations include creating, overwriting and deleting files. */
    @Test
    void acknowledgedPayloadsSurvivePowerFailureAtAnyOperation() throws IOException {
        Random random = new Random(31);
        long[] kept = {1, 0};
        int[] cuts = {0};
        disk.setHook((operation, path) -> {
            for (Survival survival : Survival.values()) {
                assertHas(open(disk.afterPowerCut(survival, random)), kept[0], kept[1]);
                cuts[0]++;
            }
        });
        for (long index = 1; index <= 40; index++) {
            append(index, index);
            kept[1] = index;
            if (index % 13 == 0 || index % 14 == 0) {
                kept[0] = index - 2;
                log.releaseBefore(kept[0]);
            }
        }
        assertThat(cuts[0]).isGreaterThan(300);
        assertThat(disk.directBytes()).isPositive();
        assertHas(open(disk.afterPowerCut(Survival.NOTHING, random)), kept[0], kept[1]);
    }

    @Test
    void paddingInARecycledFileSparesAcknowledgedPayloads() throws IOException {
        log = PayloadLog.open(disk, DIRECTORY, 12 * PAYLOAD_BYTES, Runnable::run);
        append(1, 12);
        log.releaseBefore(13);
        Random random = new Random(32);
        long[] last = {12};
        disk.setHook((operation, path) -> assertHas(open(disk.afterPowerCut(Survival.SOME, random)), 13, last[0]));

        for (; last[0] < 24; last[0]++) {
            append(last[0] + 1, last[0] + 1);
        }

        assertThat(disk.files()).hasSize(1);
        assertHas(open(disk.afterPowerCut(Survival.NOTHING, random)), 13, 24);
    }

    @Test
    void entryOfLaterTermCanReuseTruncatedIndex() throws IOException {
        TermIndex later = TermIndex.valueOf(2, 2);
        append(1, 3);
        assertThat(append(later)).isCompleted();
        assertThat(log.read(later)).contains(payload(later));
        assertThat(open(disk).read(later)).contains(payload(later));
        assertThat(open(disk).read(TermIndex.valueOf(2, 3))).isEmpty();
    }

    @Test
    void intactCopyOfDuplicateRecordIsUsed() throws IOException {
        append(1, 1);
        log = open(disk);
        append(1, 1);
        assertThat(disk.files()).hasSize(2);
        for (Path file : disk.files()) {
            disk.flipBit(file, 8L * PAYLOAD_BYTES);
            assertHas(open(disk), 1, 1);
            disk.flipBit(file, 8L * PAYLOAD_BYTES);
        }
    }

    @Test
    void recordWithFlippedBitIsNeverReturned() throws IOException {
        append(1, 1);
        Path file = disk.files().get(0);
        for (long bit = 0; bit < 8 * disk.size(file); bit += 5) {
            disk.flipBit(file, bit);
            assertThat(open(disk).read(entry(1))).as("bit %d", bit).isEmpty();
            disk.flipBit(file, bit);
        }
        assertHas(open(disk), 1, 1);
    }

    @Test
    void purgedFilesAreRecycledAndStaleRecordsIgnored() throws IOException {
        append(1, 7);
        log.releaseBefore(6);
        assertThat(log.read(entry(3))).isEmpty();
        assertHas(log, 4, 7);

        append(8, 10);

        assertThat(disk.files()).hasSize(3);
        assertHas(open(disk), 4, 10);
        assertThat(open(disk).bytes()).isEqualTo(7 * PAYLOAD_BYTES);
    }

    @Test
    void unusedSpareFilesAreDeletedAtNextPurge() throws IOException {
        append(1, 7);
        log.releaseBefore(8);
        assertThat(log.bytes()).isZero();
        log.releaseBefore(8);
        assertThat(disk.files()).isEmpty();
        append(8, 8);
        assertHas(open(disk), 8, 8);
    }

    /**
     * A restart may enable encryption. Files from before the restart may contain plaintext, so they must not stay in
     * use.
     */
    @Test
    void filesFromBeforeRestartAreNeitherAppendedToNorRecycled() throws IOException {
        append(1, 1);
        Path earlier = disk.files().get(0);
        log = open(disk);
        append(2, 2);
        log.releaseBefore(2);
        assertThat(disk.files()).hasSize(1).doesNotContain(earlier);
        assertHas(log, 2, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Input/output error", "No space left on device"})
    void nothingIsWrittenAfterFailedFsync(String error) {
        append(1, 1);
        disk.setHook((operation, path) -> {
            if (operation == Operation.FORCE) {
                throw new IOException(error);
            }
        });
        assertThat(append(entry(2))).isCompletedExceptionally();
        disk.setHook((operation, path) -> {});
        assertThat(append(entry(3))).isCompletedExceptionally();
    }

    @Test
    void fullDiskFailsAppendsUntilThereIsSpace() throws IOException {
        disk.setCapacity(PAYLOAD_BYTES / 2);
        assertThat(append(entry(1))).isCompletedExceptionally();
        disk.setCapacity(Long.MAX_VALUE);
        append(1, 2);
        assertHas(open(disk), 1, 2);
    }
}
