package io.mq.core.broker.kafka;

import java.time.Duration;
import java.util.List;

/**
 * A fetch from several partitions.
 *
 * @param partitions read in this order, until the response is full
 * @param bytesMin the fetch waits until about this many bytes are available
 * @param bytesMax the maximum size of all records; the first record is returned even if it is larger
 * @param recordsMax the maximum number of records; at least 1
 */
public record FetchRequest(
        List<PartitionFetch> partitions, int bytesMin, int bytesMax, long recordsMax, Duration waitMax) {

    /** Returns a request for no more than the given amounts. */
    public FetchRequest limitedTo(long bytes, long records) {
        return new FetchRequest(
                partitions,
                (int) Math.min(bytesMin, bytes),
                (int) Math.min(bytesMax, bytes),
                Math.min(recordsMax, records),
                waitMax);
    }
}
