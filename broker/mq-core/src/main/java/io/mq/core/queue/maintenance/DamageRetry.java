package io.mq.core.queue.maintenance;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.settle.Copier;
import io.mq.core.read.ReadResult;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Returns the damaged messages of one queue to delivery once they are readable again, and drops those that a restore or
 * recovery has reported as lost. It cycles through them in steps, which must run one after another on a thread that may
 * block on the disk.
 */
final class DamageRetry {
    private static final long NO_SWEEP = -1;
    private static final Set<Status> WAITING = Set.of(Status.READY, Status.BLOCKED, Status.DELAYED);

    private final QueueContext context;
    private volatile long position;

    /** Where the {@linkplain #sweep sweep} continues. */
    private volatile long sweepPosition = NO_SWEEP;

    /** Whether the current cycle has met a message that is still unreadable. */
    private volatile boolean hasMetDamage;

    private volatile boolean wasLastCycleSound;

    DamageRetry(QueueContext context) {
        this.context = context;
    }

    /** Returns whether the remaining messages only wait for room in the queue. */
    boolean isRepaired() {
        return wasLastCycleSound && !hasMetDamage;
    }

    /** Examines the next damaged messages. The result is true if the next step should follow at once. */
    CompletableFuture<Boolean> step(Topic topic, Backlog backlog) {
        return context.downloadAndSubmit(
                        () -> sweepPosition == NO_SWEEP ? examine(topic, backlog) : sweep(topic, backlog))
                .whenComplete((hasMore, failure) -> {
                    if (failure != null) {
                        sweepPosition = NO_SWEEP;
                        hasMetDamage = true;
                        // A failing download must not hide the later messages.
                        position = backlog.items().find(position).map(Item::end).orElse(0L);
                    }
                });
    }

    private CompletableFuture<Boolean> examine(Topic topic, Backlog backlog) {
        List<Item> items = backlog.items().damaged(position, QueueContext.MESSAGES_MAX);
        int readsLeft = QueueContext.MESSAGES_MAX;
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            if (isReportedLost(backlog, item)) {
                hasMetDamage = true;
                List<Item> lost = Stream.concat(
                                Stream.of(item),
                                items.stream().skip(i + 1L).takeWhile(next -> isReportedLost(backlog, next)))
                        .toList();
                position = lost.getLast().end();
                return new Copier(context)
                        .skipMissing(topic, backlog.id(), lost)
                        .thenApply(isDropped -> {
                            sweepPosition = isDropped ? 0 : NO_SWEEP;
                            return isDropped;
                        });
            }
            boolean isRange = item.rangeEnd().isPresent();
            position = Math.max(position, item.offset());
            while (position < item.end()) {
                Place place = isRange ? new Place(backlog.id().partition(), position) : item.content();
                if (isRange && context.records().skipGap(place) > position) {
                    // A recovery has declared 10 to 19 lost, 20 to 29 are damaged, and the queue has both as one range.
                    // Skip only 10 to 19, since the rest may still be repaired.
                    hasMetDamage = true;
                    position = Math.min(item.end(), context.records().skipGap(place));
                    return new Copier(context)
                            .skipMissing(topic, backlog.id(), List.of(item.part(place.offset(), position)));
                }
                if (isReadable(place)) {
                    return isRange
                            ? readmit(topic, backlog, item)
                            : free(topic, backlog, items.subList(i, items.size()));
                }
                if (isPublishedReadable(backlog, item)) {
                    // The next step finds the new copy readable.
                    return new Copier(context).keep(topic, backlog, () -> List.of(item));
                }
                hasMetDamage = true;
                position = isRange
                        ? Math.min(item.end(), context.records().damaged().endOf(place))
                        : item.end();
                if (--readsLeft == 0) {
                    return CompletableFuture.completedFuture(false);
                }
            }
        }
        position = 0;
        wasLastCycleSound = !hasMetDamage;
        hasMetDamage = false;
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Drops the lost messages that no worker has tried yet. Only the first message of a key is leased and parked, so the
     * key would otherwise pass a gap at one message per cycle.
     */
    private CompletableFuture<Boolean> sweep(Topic topic, Backlog backlog) {
        List<Item> items = backlog.items().list(sweepPosition, QueueContext.MESSAGES_MAX);
        List<Item> lost = items.stream()
                .filter(item ->
                        (WAITING.contains(item.status()) || item.isParkedAsDamaged()) && isReportedLost(backlog, item))
                .toList();
        sweepPosition = items.size() < QueueContext.MESSAGES_MAX
                ? NO_SWEEP
                : items.getLast().end();
        return new Copier(context).skipMissing(topic, backlog.id(), lost).thenApply(isDropped -> true);
    }

    private boolean isReportedLost(Backlog backlog, Item item) {
        return context.records().isInDeclaredGap(item) && !isPublishedReadable(backlog, item);
    }

    private boolean isPublishedReadable(Backlog backlog, Item item) {
        return context.records()
                .readPublished(backlog.id(), item)
                .unlessDamaged()
                .isPresent();
    }

    private boolean isReadable(Place place) {
        ReadResult<?> read = context.records().peek(place);
        return read.isGone() || read.unlessDamaged().isPresent();
    }

    private CompletableFuture<Boolean> readmit(Topic topic, Backlog backlog, Item range) {
        QueueId queue = backlog.id();
        RetryPolicy retries = context.state().settings(queue.group()).retries();
        BacklogSummary summary = backlog.summary(context.now(), retries);
        return context.intake().readmit(topic, queue, summary, position, range.end(), admission -> {
            if (admission.to() == admission.from()) {
                // The queue may be full of messages that a later damaged one blocks.
                position = range.end();
                return CompletableFuture.completedFuture(false);
            }
            position = admission.to();
            return context.lease(topic, queue, retries, admission, List.of()).thenApply(none -> true);
        });
    }

    /** Frees the first message, and the following ones that were read together with it. */
    private CompletableFuture<Boolean> free(Topic topic, Backlog backlog, List<Item> items) {
        List<MessageSettlement> freed = items.stream()
                .takeWhile(item -> item.offset() == position
                        || (item.rangeEnd().isEmpty() && context.records().isCached(item.content())))
                .map(item -> new MessageSettlement(item.offset(), 0, SettlementAction.FREE))
                .toList();
        position = freed.getLast().offset() + 1;
        return context.settle(topic, backlog.id(), freed).thenApply(states -> true);
    }
}
