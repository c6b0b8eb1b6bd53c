package io.mq.core.queue.admin;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.memory.ReadPool;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.context.QueueContext;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Visits a partition's messages in one state. Its steps run one after another on the search threads. */
final class FailureScan {
    /** The number of messages to examine before other searches get the thread. Each may need a disk read. */
    private static final int STEP_MESSAGES = 128;

    /** Ends a step early if its messages are large. */
    private static final long STEP_NANOS = 20_000_000;

    private final QueueContext context;
    private final Backlog backlog;
    private final DeliveryState state;
    private final Optional<NavigableSet<Long>> offsets;
    private final Consumer<Item> visitor;

    /** A step that had to wait for a download continues here, so that no message counts twice. */
    private volatile long nextOffset;

    /**
     * @param offsets restricts the scan to these messages; empty for no restriction
     * @param visitor may be called again for a message if its read fails, so it must read before it changes anything
     */
    FailureScan(
            QueueContext context,
            Backlog backlog,
            DeliveryState state,
            Optional<NavigableSet<Long>> offsets,
            Consumer<Item> visitor) {
        this.context = context;
        this.backlog = backlog;
        this.state = state;
        this.offsets = offsets;
        this.visitor = visitor;
    }

    CompletableFuture<Void> run() {
        // Continue asynchronously, or steps that finish at once would nest on the stack.
        return context.query(this::step, () -> Long.hashCode(nextOffset))
                .thenComposeAsync(hasMore -> hasMore ? run() : CompletableFuture.completedFuture(null), context::scan);
    }

    private boolean step() {
        LongSupplier clock = context.delivery().nanoClock();
        long startNanos = clock.getAsLong();
        List<Item> items =
                offsets.map(this::nextAmong).orElseGet(() -> Browser.items(backlog, state, nextOffset, STEP_MESSAGES));
        for (Item item : items) {
            visitor.accept(item);
            nextOffset = item.offset() + 1;
            if (ReadPool.isAdmitted() || clock.getAsLong() - startNanos > STEP_NANOS) {
                return true;
            }
        }
        return items.size() == STEP_MESSAGES;
    }

    private List<Item> nextAmong(NavigableSet<Long> named) {
        return named.tailSet(nextOffset).stream()
                // Only its first offset names an unreadable range.
                .flatMap(offset -> backlog.items().find(offset).filter(item -> item.offset() == offset).stream())
                .filter(item -> item.status().deliveryState() == state)
                .limit(STEP_MESSAGES)
                .toList();
    }
}
