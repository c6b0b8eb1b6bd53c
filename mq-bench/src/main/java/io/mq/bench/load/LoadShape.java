package io.mq.bench.load;

import io.mq.batch.Compression;
import io.mq.client.Message;

/**
 * What the messages of a load are and where they go.
 *
 * @param bytes of a payload, 8 at least
 * @param partitions of the topic
 */
public record LoadShape(int bytes, int partitions, Spread spread, Compression codec) {

    /** Who chooses a message's partition. */
    public enum Spread {
        /** The load does: each message goes to the next one, so that all batches fill at once, as they do with many keys. */
        IN_TURN,

        /** The client does, as for any message without a key. */
        KEYLESS
    }

    /** Not compressed. */
    public static LoadShape of(int bytes, int partitions, Spread spread) {
        return new LoadShape(bytes, partitions, spread, Compression.NONE);
    }

    /** @param number of the message among those of its producer */
    Message message(byte[] payload, long number) {
        Message message = Message.of(payload);
        return spread == Spread.KEYLESS ? message : message.toPartition((int) (number % partitions));
    }
}
