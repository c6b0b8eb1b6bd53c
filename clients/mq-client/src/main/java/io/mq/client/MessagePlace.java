package io.mq.client;

/** The partition and offset that identify a message within its topic. */
public record MessagePlace(int partition, long offset) {

    static MessagePlace of(io.mq.proto.MessagePlace proto) {
        return new MessagePlace(proto.getPartition(), proto.getOffset());
    }

    io.mq.proto.MessagePlace toProto() {
        return io.mq.proto.MessagePlace.newBuilder()
                .setPartition(partition)
                .setOffset(offset)
                .build();
    }
}
