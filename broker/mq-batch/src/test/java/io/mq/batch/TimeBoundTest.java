package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimeBoundTest {

    private static final long NOW = 1_800_000_000_123L;
    private static final long YEAR_MILLIS = 365L * 24 * 3600 * 1000;

    private static RecordBatch batch() {
        return RecordBatch.of(List.of(Records.record("a")));
    }

    @Test
    void batchWithoutCreateTimesIsStoredAsByEarlierReleases() {
        RecordBatch batch = batch();
        batch.stampAppendTime(NOW);
        assertThat(batch.leaderEpoch()).isEqualTo(BatchBounds.NO_TTL);
        assertThat(batch.latestTimeMillis()).isEqualTo(NOW);

        batch.stamp(5);

        assertThat(batch.leaderEpoch()).isZero();
        assertThat(batch.latestTimeMillis()).isEqualTo(NOW);
    }

    @Test
    void boundIsTightAndIndependentOfTheTtlDeclaration() {
        Seeds.forEach(500, random -> {
            long created = NOW + random.nextLong(-8 * YEAR_MILLIS, 8 * YEAR_MILLIS) / (1L << random.nextInt(38));
            boolean isOnEveryRecord = random.nextBoolean();
            boolean hasNoTtl = random.nextBoolean();
            RecordBatch batch = batch().declaringNoTtl(hasNoTtl).declareCreateTimes(created, isOnEveryRecord);

            batch.stampAppendTime(NOW);
            long latest = isOnEveryRecord ? created : Math.max(created, NOW);
            assertThat(batch.latestTimeMillis()).isBetween(latest, latest + 999);

            // A transaction's commit sets the append time again.
            long committed = NOW + random.nextInt(100_000);
            batch.stampAppendTime(committed);
            assertThat(batch.declaresNoTtl()).isEqualTo(hasNoTtl);
            batch.stamp(5);

            latest = isOnEveryRecord ? created : Math.max(created, committed);
            assertThat(batch.latestTimeMillis()).isBetween(latest, latest + 1998);
            assertThat(batch.declaresNoTtl()).isFalse();
        });
    }

    @Test
    void buildingOrValidatingABatchDeclaresItsCreateTimes() {
        Record early = Records.record("a").withCreateTime(NOW - 9_000);
        Record late = Records.record("b").withCreateTime(NOW - 5_000);

        assertBound(List.of(late, early), NOW - 5_000);
        assertBound(List.of(late, Records.record("c")), NOW);
        assertBound(List.of(Records.record("c"), late.withCreateTime(NOW + 7_000)), NOW + 7_000);
    }

    private static void assertBound(List<Record> records, long expected) {
        List<RecordBatch> batches = new ArrayList<>(List.of(RecordBatch.of(records)));
        for (Compression codec : Compression.values()) {
            BatchBuilder builder = new BatchBuilder(codec);
            records.forEach(builder::add);
            RecordBatch batch = builder.build();
            batch.requireValid(1000, 1000);
            batch.requireValidDecompressed(1000, new RegionBuffers());
            batches.add(batch);
        }
        for (RecordBatch batch : batches) {
            batch.stampAppendTime(NOW);
            assertThat(batch.latestTimeMillis()).isEqualTo(expected);
            assertThat(batch.declaresNoTtl()).isTrue();
        }
    }

    @Test
    void boundHoldsForCreateTimesThatDoNotFit() {
        for (long created :
                List.of(0L, NOW + (BatchBounds.NO_TTL >> 2) * 1000L, NOW + 99 * YEAR_MILLIS, Long.MAX_VALUE)) {
            RecordBatch batch = batch().declaringNoTtl(false).declareCreateTimes(created, true);
            batch.stampAppendTime(NOW);
            batch.stampAppendTime(NOW + 1);

            assertThat(batch.latestTimeMillis()).isGreaterThanOrEqualTo(created);
            assertThat(batch.declaresNoTtl()).isFalse();
        }
    }
}
