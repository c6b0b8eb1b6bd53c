package io.mq.cli.message;

/**
 * Where messages go that are read.
 *
 * <p><b>Durability.</b> A message is committed or acknowledged only after a {@link #flush} that follows it.
 *
 * <p><b>Threads.</b> One at a time, unless the sink says otherwise.
 *
 * <p><b>Failure.</b> A {@link FailedMessageException} is the fault of its message. Any other exception is not, and
 * ends the reading.
 */
public interface Sink {

    void accept(Received message);

    default void flush() {}

    /** Whether messages take so long that each is worth a commit, and none should wait here for its turn. */
    default boolean isSlow() {
        return false;
    }
}
