package io.mq.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CreateTimeIndexTest {

    private final Random random = new Random(5);

    /** The bound that each offset's batch states. */
    private final List<Long> bounds = new ArrayList<>();

    private void append(LogFixture fixture, long createTimeMillis, int bytes) throws IOException {
        RecordBatch batch =
                RecordBatch.of(List.of(Records.record("x".repeat(bytes)).withCreateTime(createTimeMillis)));
        batch.declareCreateTimes(createTimeMillis, true);
        batch.stampAppendTime(LogFixture.TIME);
        fixture.log().append(batch);
        bounds.add(batch.latestTimeMillis());
    }

    private void appendRandom(LogFixture fixture, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            append(fixture, LogFixture.TIME + 1000L * (bounds.size() + random.nextInt(60) - 100), 40);
        }
        fixture.log().reveal();
    }

    private void assertLookups(SegmentLog log) throws IOException {
        for (int i = 0; i < 300; i++) {
            long time = bounds.get(random.nextInt(bounds.size())) + random.nextInt(3) - 1;
            int from = random.nextBoolean() ? 0 : random.nextInt(bounds.size());
            int expected = (int) Math.max(from, log.start());
            while (expected < bounds.size() && bounds.get(expected) < time) {
                expected++;
            }
            assertThat(log.times().offsetAtCreateTime(time, from)).isEqualTo(expected);
        }
    }

    @Test
    void lookupsMatchAScanAfterRestartsLostIndexesAndATrim() throws IOException {
        LogFixture fixture = LogFixture.create();
        appendRandom(fixture, 70);
        assertLookups(fixture.log());

        fixture = fixture.recovered(fixture.forced());
        appendRandom(fixture, 70);
        assertLookups(fixture.log());

        for (Path index : fixture.files(".createindex")) {
            fixture.disk().delete(index);
        }
        fixture = fixture.recovered(fixture.forced());
        fixture.log().advanceStart(21);
        assertLookups(fixture.log());
    }

    @Test
    void indexOfARollThatACrashUndidIsNotUsed() throws IOException {
        LogFixture fixture = LogFixture.create();
        appendRandom(fixture, 5);
        LogState checkpoint = fixture.forced();
        appendRandom(fixture, 20);
        bounds.subList(5, bounds.size()).clear();

        fixture = fixture.recovered(checkpoint);
        append(fixture, LogFixture.TIME + 1_000_000, 40);
        appendRandom(fixture, 20);

        assertThat(fixture.log().times().offsetAtCreateTime(LogFixture.TIME + 500_000, 0))
                .isEqualTo(5);
    }

    @Test
    void damageDoesNotFailALookupBeforeItWhenTheIndexIsMissing() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        LogFixture fixture = LogFixture.open(disk, disk, 4 << 10, LogState.NEW);
        appendRandom(fixture, 70);
        Path first = fixture.files(".log").get(0);
        disk.flipBit(first, 8L * (fixture.log().segmentFor(0).positionOf(10) + 20));
        disk.delete(fixture.files(".createindex").get(0));

        assertThat(fixture.log().times().offsetAtCreateTime(bounds.get(3), 3)).isEqualTo(3);
    }

    /** A scan would fail at the damaged headers. */
    @Test
    void lookupSkipsOlderSegmentsAndTheOlderPartOfItsSegment() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        LogFixture fixture = LogFixture.open(disk, disk, 2 << 20, LogState.NEW);
        for (int i = 0; i < 45; i++) {
            append(fixture, LogFixture.TIME - 1_000_000 + 1000L * i, 100_000);
        }
        fixture.log().reveal();
        fixture.files(".log").forEach(file -> disk.flipBit(file, 8 * 20));

        assertThat(fixture.log().times().offsetAtCreateTime(bounds.get(38), 0)).isEqualTo(38);
    }
}
