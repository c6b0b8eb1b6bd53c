package io.mq.core.storage;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.Records;
import io.mq.core.file.DirectWriter;
import io.mq.core.file.Disk;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.storage.cache.TailCache;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;
import io.mq.core.storage.segment.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A partition's log on a simulated disk. The segments are small, so that a few records fill several segments. */
public final class LogFixture {

    public static final Path DIRECTORY = Path.of("/log");
    public static final int SEGMENT_BYTES = 2048;
    public static final long TIME = 1_767_225_600_000L;

    /** A batch of one record with a payload of this size takes 128 bytes. */
    public static final int PAYLOAD_BYTES = 42;

    private final SimulatedDisk disk;
    private final LogStorage storage;
    private final SegmentLog log;

    private LogFixture(SimulatedDisk disk, LogStorage storage, SegmentLog log) {
        this.disk = disk;
        this.storage = storage;
        this.log = log;
    }

    public static LogFixture create() throws IOException {
        return open(new SimulatedDisk(), LogState.NEW);
    }

    public static LogFixture open(SimulatedDisk disk, LogState state) throws IOException {
        return open(disk, disk, state);
    }

    /** @param seen the disk that the log uses, which is {@code disk} or a wrapper around it */
    public static LogFixture open(SimulatedDisk disk, Disk seen, LogState state) throws IOException {
        return open(disk, seen, SEGMENT_BYTES, state);
    }

    public static LogFixture open(SimulatedDisk disk, Disk seen, int segmentBytes, LogState state) throws IOException {
        return open(disk, seen, segmentBytes, 0, state);
    }

    /** @param tailBytesMax the size of the tail cache; the other overloads disable the cache */
    public static LogFixture open(SimulatedDisk disk, Disk seen, int segmentBytes, long tailBytesMax, LogState state)
            throws IOException {
        // Use a small write buffer, because allocating the production size would take longer than the rest of a test.
        LogStorage storage = new LogStorage(
                new OpenFiles(seen, 16),
                ByteBuffer.allocate(700),
                new DirectWriter(),
                new TailCache(tailBytesMax),
                new AtomicReference<>(),
                new DamagedSegments());
        return new LogFixture(disk, storage, SegmentLog.open(storage, DIRECTORY, segmentBytes, state));
    }

    public SimulatedDisk disk() {
        return disk;
    }

    public SegmentLog log() {
        return log;
    }

    public void readTieredThrough(SegmentCache cache) {
        storage.cache().set(cache);
    }

    public List<DamagedSegment> damaged() {
        return storage.damaged().all();
    }

    public OpenFiles files() {
        return storage.files();
    }

    public static String payload(int number) {
        return "%-42s".formatted("record " + number);
    }

    /** Appends numbered records, one per batch and one millisecond apart, and makes them visible to readers. */
    public LogFixture append(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int number = (int) log.state().end();
            append(TIME + number, payload(number));
        }
        log.reveal();
        return this;
    }

    /** Appends a batch, but does not write it to its segment or make it visible to readers. */
    public void append(long timeMillis, String... payloads) throws IOException {
        RecordBatch batch =
                RecordBatch.of(Stream.of(payloads).map(Records::record).toList());
        batch.stampAppendTime(timeMillis);
        log.append(batch);
    }

    /** Fsyncs the log, and returns the state that a checkpoint would save now. */
    public LogState forced() throws IOException {
        log.force();
        return log.state();
    }

    /** Reopens the log from its files. */
    public LogFixture reopened(LogState state) throws IOException {
        return open(disk, state);
    }

    /** Reopens the log and completes its recovery, with no commands to replay. */
    public LogFixture recovered(LogState state) throws IOException {
        LogFixture recovered = reopened(state);
        recovered.log.completeRecovery();
        return recovered;
    }

    public List<Path> files(String suffix) {
        return disk.files().stream()
                .filter(path -> path.toString().endsWith(suffix))
                .toList();
    }

    /** Reads the payloads from an offset to the end in slices, and verifies each slice. */
    public List<String> payloadsFrom(long offset, int bytesMax) throws IOException, OffsetOutOfRangeException {
        List<String> payloads = new ArrayList<>();
        readInto(payloads, offset, bytesMax);
        return payloads;
    }

    /** Adds the payloads from the given offset, up to the end of the log or the first read error. */
    public void readInto(List<String> payloads, long offset, int bytesMax)
            throws IOException, OffsetOutOfRangeException {
        LogCursor cursor = new LogCursor(offset);
        for (LogSlice slice = log.read(cursor, bytesMax); !slice.isEmpty(); slice = log.read(cursor, bytesMax)) {
            int bytesBefore = 0;
            for (RecordBatch batch : slice.batches()) {
                List<ByteBuffer> records = batch.records();
                for (int i = (int) (cursor.nextOffset() - batch.baseOffset()); i < records.size(); i++) {
                    payloads.add(payload(RecordCodec.decode(records.get(i))));
                }
                bytesBefore += batch.sizeInBytes();
                cursor.moveTo(batch.nextOffset(), slice, bytesBefore);
            }
        }
    }

    public List<String> payloads() throws IOException, OffsetOutOfRangeException {
        return payloadsFrom(log.start(), 500);
    }

    private static String payload(Record record) {
        return StandardCharsets.UTF_8.decode(record.payload()).toString();
    }

    /** The payloads that {@link #append(int)} gives to these offsets. */
    public static List<String> expected(int fromInclusive, int toExclusive) {
        List<String> payloads = new ArrayList<>();
        for (int number = fromInclusive; number < toExclusive; number++) {
            payloads.add(payload(number));
        }
        return payloads;
    }
}
