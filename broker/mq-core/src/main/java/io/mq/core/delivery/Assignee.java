package io.mq.core.delivery;

/**
 * A subscriber that receives only partition assignments. It gets the messages through separate
 * {@linkplain FetchSession fetch sessions}.
 */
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
