package io.mq.bench.peers.workload;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** The disk that holds the brokers' data. */
public record Disk(Path directory) {

    private static final int APPEND_BYTES = 1 << 20;

    /** An estimate for all nodes together. {@link #requireReserve} protects a faster disk from filling up. */
    private static final long EXPECTED_BYTES_PER_SECOND = 500_000_000;

    /** More than a broker writes in the second between two checks. */
    private static final long RESERVE_BYTES = 3_000_000_000L;

    /** @throws IOException if writing at full speed for that long would probably fill the disk */
    public void requireSpaceFor(Duration time) throws IOException {
        long needed = RESERVE_BYTES + EXPECTED_BYTES_PER_SECOND * time.toSeconds();
        long free = directory.toFile().getUsableSpace();
        if (free < needed) {
            throw new IOException(
                    "sustained-1KiB needs %.1f GB in %s, but %.1f GB are free; use fewer --seconds or another --data-dir"
                            .formatted(needed / 1e9, directory, free / 1e9));
        }
    }

    void requireReserve() throws IOException {
        requireSpaceFor(Duration.ZERO);
    }

    /** Appends blocks of 1 MiB to a temporary file, each with an fdatasync, and returns the rate in messages of 1 KiB. */
    public double messagesPerSecond(Duration time) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(APPEND_BYTES).put(Payloads.random(APPEND_BYTES));
        Path path = Files.createTempFile(directory, "mq-bench-disk", "");
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            long bytes = 0;
            long start = System.nanoTime();
            do {
                requireReserve();
                bytes += file.write(block.clear());
                file.force(false);
            } while (System.nanoTime() - start < time.toNanos());
            return bytes * 1e9 / SustainedLoad.BYTES / (System.nanoTime() - start);
        }
    }
}
