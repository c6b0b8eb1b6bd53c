package io.mq.core.delivery;

/** A subscriber that is told which partitions it has, and is sent their messages by {@linkplain Feed feeds}. */
public interface Assignee extends Subscriber {

    @Override
    default boolean isReady() {
        return false;
    }

    @Override
    default int readBytesMax() {
        return 0;
    }

    @Override
    default PartitionSlice.Taken take(PartitionSlice slice) {
        return slice.nothing();
    }
}
