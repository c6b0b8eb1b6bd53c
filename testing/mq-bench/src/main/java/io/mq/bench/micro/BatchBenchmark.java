package io.mq.bench.micro;

import io.mq.batch.BatchBuilder;
import io.mq.batch.BatchParser;
import io.mq.batch.Compression;
import io.mq.batch.ProtoInput;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.RegionBuffers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the time per message to build, validate and read record batches. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@OperationsPerInvocation(Batches.MESSAGES)
public class BatchBenchmark {

    private static final int BYTES_MAX = 1 << 20;

    @Param({"NONE", "LZ4", "ZSTD"})
    private Compression compression;

    private final RegionBuffers buffers = new RegionBuffers();
    private BatchBuilder builder;
    private List<Record> records;
    private RecordBatch batch;
    private byte[] message;

    @Setup
    public void prepare() {
        builder = new BatchBuilder(compression);
        records = IntStream.range(0, Batches.MESSAGES).mapToObj(Batches::record).toList();
        batch = Batches.batch(compression);
        message = Batches.message(compression);
    }

    @Benchmark
    public RecordBatch build() {
        records.forEach(builder::add);
        return builder.build();
    }

    /** Parses and validates a batch, as the server does on receipt. */
    @Benchmark
    public RecordBatch parseAndCheck() throws IOException {
        RecordBatch parsed = BatchParser.parse(new ProtoInput(new ByteArrayInputStream(message), message.length));
        parsed.requireValid(BYTES_MAX, BYTES_MAX);
        return parsed;
    }

    /**
     * Parses a batch, and then decompresses and validates its records. The server does this for topics that have
     * validation of compressed batches enabled.
     */
    @Benchmark
    public RecordBatch parseCheckAndRestore() throws IOException {
        RecordBatch parsed = parseAndCheck();
        parsed.requireValidDecompressed(BYTES_MAX, buffers);
        return parsed;
    }

    /** Reads each payload as a consumer does, but without verifying checksums. */
    @Benchmark
    public void readPayloads(Blackhole blackhole) {
        for (ByteBuffer record : batch.records()) {
            blackhole.consume(RecordCodec.payload(record));
        }
    }
}
