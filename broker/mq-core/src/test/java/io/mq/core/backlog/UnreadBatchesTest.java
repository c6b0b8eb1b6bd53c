package io.mq.core.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.GoldenFiles;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.state.QueueCommandMix;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreadBatchesTest {
    private static final QueueId QUEUE = new QueueId("g", new PartitionId(1, 0));
    private static final RecordBatch BATCH = Records.stamped(0, 1000, Records.record("a"));
    private static final Properties PAGES = GoldenFiles.read("pages");

    private Backlog backlog = Backlog.beginning(QUEUE, 0);

    private boolean tryLease(long offset) {
        return !backlog.lease(QueueCommandMix.leaseAssuming(QUEUE, offset, BATCH))
                .get(0)
                .isEmpty();
    }

    private void passOver(long to, Long... assumedBatches) {
        Admission admission = new Admission(backlog.next(), to, List.of(), List.of(assumedBatches));
        backlog.lease(new LeaseCommand(QUEUE, 0, RetryPolicy.DEFAULTS, admission, List.of()));
    }

    private String headPage() {
        return HexFormat.of()
                .formatHex(
                        Records.content(backlog.takeChanges().get(Backlog.HEAD).orElseThrow()));
    }

    @ParameterizedTest
    @CsvSource({"1, 1000, a", "0, 1001, a", "0, 1000, b"})
    void leaseDoesNothingIfTheBatchHasAnotherOffsetTimeOrContent(long offset, long time, String payload) {
        backlog.appended(offset, Records.stamped(offset, time, Records.record(payload)));

        assertThat(tryLease(0)).isFalse();
        assertThat(backlog.next()).isZero();
    }

    @Test
    void admissionNeedsAllItsBatches() {
        backlog.appended(0, BATCH);

        passOver(2, BATCH.fingerprintAt(0), BATCH.fingerprintAt(1));

        assertThat(backlog.next()).isZero();
    }

    @Test
    void headPageIsWrittenAndReadAsTheGoldenBytes() {
        String before = headPage();
        backlog.appended(0, BATCH);
        backlog.appended(1, BATCH);
        String golden = PAGES.getProperty("backlog.head.unreadBatches");
        assertThat(List.of(before, headPage())).containsExactly(PAGES.getProperty("backlog.head"), golden);

        backlog = Backlog.load(
                QUEUE, Map.of(Backlog.HEAD, ByteBuffer.wrap(HexFormat.of().parseHex(golden))));

        assertThat(headPage()).isEqualTo(golden);
        assertThat(tryLease(0)).isTrue();
        assertThat(tryLease(1)).isTrue();
    }

    @Test
    void batchFarAheadOfTheQueueChangesNothing() {
        String before = headPage();

        assertThat(backlog.appended(UnreadBatches.DISTANCE_MAX, BATCH)).isFalse();
        assertThat(headPage()).isEqualTo(before);
    }

    @Test
    void fingerprintsAreLimitedAndChargedUntilTheQueueCatchesUp() {
        int batches = 3 * UnreadBatches.DISTANCE_MAX;
        for (int offset = 0; offset < batches; offset++) {
            backlog.appended(offset, BATCH);
            passOver(offset);
        }
        long whileBehind = backlog.footprint().used();

        passOver(batches, BATCH.fingerprintAt(batches - 1L));

        assertThat(whileBehind - backlog.footprint().used()).isEqualTo(UnreadBatches.DISTANCE_MAX * Long.BYTES);
    }
}
