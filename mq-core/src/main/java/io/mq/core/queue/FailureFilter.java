package io.mq.core.queue;

import io.mq.core.backlog.Cause;
import io.mq.core.backlog.Item;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Selects messages by the cause and reason of their failure. An empty {@code Optional} matches any value.
 *
 * @param reason the exact reason that the consumer gave; the empty string matches messages without a reason
 */
public record FailureFilter(Optional<Cause> cause, Optional<String> reason) {
    public static final FailureFilter ANY = new FailureFilter(Optional.empty(), Optional.empty());

    /** @param given supplies the message's reason; called only if needed, because it may read the disk */
    boolean admits(Item item, Supplier<String> given) {
        return (cause.isEmpty() || cause.equals(item.attributes().cause()))
                && (reason.isEmpty() || reason.get().equals(given.get()));
    }
}
