package io.mq.bench.load;

import io.mq.batch.Compression;
import io.mq.client.Message;

/**
 * The message size, partitioning and compression of a load.
 *
 * @param bytes the payload size, at least 8
 * @param partitions the number of partitions in the topic
 */
public record LoadShape(int bytes, int partitions, Spread spread, Compression codec) {

    /** How each message's partition is chosen. */
    public enum Spread {
        /**
         * Each message goes to the next partition in turn. The batches of all partitions then fill concurrently, as
         * they do when messages have many different keys.
         */
        ROUND_ROBIN,

        /** The client library chooses the partition, as it does for any message without a key. */
        KEYLESS
    }

    /** Creates a shape without compression. */
    public static LoadShape of(int bytes, int partitions, Spread spread) {
        return new LoadShape(bytes, partitions, spread, Compression.NONE);
    }

    /** @param number the index of the message within its producer */
    Message message(byte[] payload, long number) {
        Message message = Message.of(payload);
        return spread == Spread.KEYLESS ? message : message.toPartition((int) (number % partitions));
    }
}
