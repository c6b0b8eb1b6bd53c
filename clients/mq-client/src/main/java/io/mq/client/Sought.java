package io.mq.client;

import io.mq.proto.SoughtPartition;
import java.util.OptionalLong;

/**
 * The result of a seek in one partition. After a dry run, it shows what the seek would do.
 *
 * @param partition the partition number
 * @param before the committed offset before the seek; empty if nothing was committed
 * @param offset the committed offset after the seek
 */
public record Sought(int partition, OptionalLong before, long offset) {

    static Sought of(SoughtPartition proto) {
        return new Sought(
                proto.getPartition(),
                proto.hasOffsetBefore() ? OptionalLong.of(proto.getOffsetBefore()) : OptionalLong.empty(),
                proto.getOffset());
    }
}
