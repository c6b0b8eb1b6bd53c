package io.mq.client.internal.producer;

import io.mq.proto.PublishStreamRequest;

/**
 * One request on a publish stream: either the initial request or a batch.
 *
 * @param init the initial request, or null for a batch
 * @param batch the batch to send, or null for the initial request
 * @param durability the protobuf number of the minimum durability, or 0 to let the server choose
 */
record PublishFrame(PublishStreamRequest init, long frameId, int partition, PendingBatch batch, int durability) {

    static PublishFrame init(PublishStreamRequest init) {
        return new PublishFrame(init, 0, 0, null, 0);
    }

    static PublishFrame of(long frameId, int partition, PendingBatch batch, int durability) {
        return new PublishFrame(null, frameId, partition, batch, durability);
    }
}
