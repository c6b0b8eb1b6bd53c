package io.mq.core.command.kafka;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Identifies one term of a Kafka group coordinator. A shard that has seen a later epoch refuses the commands of this
 * one, so a deposed coordinator cannot undo its successor's commits.
 *
 * @param shard the shard whose groups the coordinator serves
 */
public record CoordinatorEpoch(int shard, long epoch) {

    void pack(Packer out) {
        out.add(shard).add(epoch);
    }

    static CoordinatorEpoch unpack(Unpacker in) {
        return new CoordinatorEpoch(in.nextInt(), in.nextLong());
    }
}
