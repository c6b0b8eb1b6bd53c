package io.mq.cli.message;

import java.util.function.BooleanSupplier;

/**
 * A destination for consumed messages.
 *
 * <p><b>Durability.</b> A message is committed or acknowledged only after a subsequent {@link #flush} has returned.
 *
 * <p><b>Threads.</b> Only one thread may call a sink at a time, unless the implementation is documented as thread-safe.
 *
 * <p><b>Failure.</b> A {@link FailedMessageException} means that only this message failed. Any other exception stops
 * consumption.
 */
public interface Sink {

    void accept(CliMessage message);

    /** Accepts a leased message. The sink may return early after it has seen that the lease is lost. */
    default void accept(CliMessage message, BooleanSupplier isLeaseLost) {
        accept(message);
    }

    default void flush() {}

    /**
     * Returns whether this sink is slow per message. The reader then commits after each message and does not prefetch.
     */
    default boolean isSlow() {
        return false;
    }
}
