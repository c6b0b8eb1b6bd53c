package io.mq.core.broker.publish;

import java.util.OptionalInt;

/**
 * A producer's request to start publishing.
 *
 * @param topic the topic that the producer will write to
 * @param producerId the id of an idempotent producer, or 0 for none; opening starts a new epoch and fences earlier ones
 * @param after the epoch that the producer had before this request. The request is rejected if the producer already has
 *     a later epoch. Empty to skip this check
 * @param shard the only shard that the producer will write to; empty for all shards
 * @param hasShardEpochs whether {@code shard} assigns the producer's epochs, instead of the catalog shard
 */
public record ProducerOpenRequest(
        String topic, long producerId, OptionalInt after, OptionalInt shard, boolean hasShardEpochs) {

    public ProducerOpenRequest(String topic, long producerId, OptionalInt after, OptionalInt shard) {
        this(topic, producerId, after, shard, false);
    }

    /** Creates a request for all shards that does not check the previous epoch. */
    public static ProducerOpenRequest of(String topic, long producerId) {
        return new ProducerOpenRequest(topic, producerId, OptionalInt.empty(), OptionalInt.empty());
    }
}
