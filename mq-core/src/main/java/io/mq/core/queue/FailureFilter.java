package io.mq.core.queue;

import io.mq.core.backlog.Cause;
import io.mq.core.backlog.Item;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Picks messages by why they have failed. What is empty stands for any.
 *
 * @param reason the consumer's whole text; an empty text picks those without one
 */
public record FailureFilter(Optional<Cause> cause, Optional<String> reason) {
    public static final FailureFilter ANY = new FailureFilter(Optional.empty(), Optional.empty());

    /** @param given asked only where it matters, since it may read the disk */
    boolean admits(Item item, Supplier<String> given) {
        return (cause.isEmpty() || cause.equals(item.notes().cause()))
                && (reason.isEmpty() || reason.get().equals(given.get()));
    }
}
