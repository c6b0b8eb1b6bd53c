package io.mq.kafka.produce;

import java.util.Arrays;

/**
 * Recognizes a batch that Kafka's Java producer cannot split. After {@code MESSAGE_TOO_LARGE}, that producer splits a
 * batch of several records and sends the parts. But a record of a few bytes fits into the spare room behind a large one,
 * so the same batch comes again until it times out, and holds back the partition's later records.
 *
 * <p>Confined to the connection's worker.
 */
final class OversizedBatches {

    private static final int REMEMBERED_MAX = 64;

    /** The first split is by {@code batch.size}, which may change nothing. Only the second halves the batch. */
    private static final int SPLITS_MAX = 2;

    private final long[] checksums = new long[REMEMBERED_MAX];
    private int next;

    OversizedBatches() {
        Arrays.fill(checksums, -1);
    }

    /** Notes that a batch was too large, and returns whether splitting has left it as it is. */
    boolean add(long checksum) {
        long earlier = Arrays.stream(checksums).filter(each -> each == checksum).count();
        checksums[next] = checksum;
        next = (next + 1) % REMEMBERED_MAX;
        return earlier >= SPLITS_MAX;
    }
}
