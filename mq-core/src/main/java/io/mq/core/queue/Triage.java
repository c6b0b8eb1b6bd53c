package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Topic;
import io.mq.core.state.Catalog;
import io.mq.core.storage.SegmentNotCachedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Counts, discards or redrives a queue group's dead or parked messages by the cause and reason of their failure. It
 * works in steps, so an operation that fails may be partly done. Repeating the request completes it.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Triage {
    /**
     * The number of messages to examine before giving the delivery thread to other tasks. Each message may require
     * reading a dead letter.
     */
    private static final int STEP_MESSAGES = 128;

    private final QueueContext context;
    private final QueueOperations operations;
    private final String topic;
    private final String group;

    Triage(QueueContext context, QueueOperations operations, String topic, String group) {
        this.context = context;
        this.operations = operations;
        this.topic = topic;
        this.group = group;
    }

    public CompletableFuture<FailureTally> tally(DeliveryState state) {
        FailureTally tally = new FailureTally();
        return visitAll(
                        state,
                        (backlog, item) -> tally.add(item, context.records().reasonOf(item)))
                .thenApply(done -> tally);
    }

    /**
     * Discards the matching messages and returns their number. A message that changes state meanwhile is not discarded.
     */
    public CompletableFuture<Integer> discard(DiscardRequest request) {
        return request.messages()
                .map(named -> selectAmong(named, request.state(), request.filter()))
                .orElseGet(() -> select(request.state(), request.filter()))
                .thenCompose(messages -> {
                    int expected = request.expected().orElse(messages.size());
                    if (expected != messages.size()) {
                        throw Bounds.invalid(
                                "expected",
                                "is %d, but %d match now; nothing was discarded, review the messages again"
                                        .formatted(expected, messages.size()));
                    }
                    return request.isDryRun()
                            ? CompletableFuture.completedFuture(messages.size())
                            : discard(messages, request.state());
                });
    }

    private CompletableFuture<Integer> discard(List<MessagePlace> messages, DeliveryState state) {
        CompletableFuture<Integer> discarded = CompletableFuture.completedFuture(0);
        for (List<MessagePlace> part : partsOf(messages)) {
            discarded = discarded.thenCompose(
                    before -> operations.discard(topic, group, part, state).thenApply(more -> before + more));
        }
        return discarded;
    }

    /** Redrives the matching dead messages as one job. If none match, the current job is unchanged. */
    public CompletableFuture<RedriveProgress> redrive(FailureFilter filter, int perSecond) {
        return select(DeliveryState.DEAD, filter).thenCompose(messages -> {
            CompletableFuture<RedriveProgress> progress =
                    operations.redrive(topic, group, RedriveRequest.of(RedriveRequest.Action.SHOW));
            List<List<MessagePlace>> parts = partsOf(messages);
            for (int i = 0; i < parts.size(); i++) {
                RedriveRequest request = new RedriveRequest(RedriveRequest.Action.START, parts.get(i), perSecond);
                boolean continues = i > 0;
                progress = progress.thenCompose(before -> operations.redrive(topic, group, request, continues));
            }
            return progress;
        });
    }

    private static List<List<MessagePlace>> partsOf(List<MessagePlace> messages) {
        return IntStream.iterate(0, from -> from < messages.size(), from -> from + QueueContext.MESSAGES_MAX)
                .mapToObj(from -> messages.subList(from, Math.min(messages.size(), from + QueueContext.MESSAGES_MAX)))
                .toList();
    }

    private CompletableFuture<List<MessagePlace>> select(DeliveryState state, FailureFilter filter) {
        List<MessagePlace> selected = new ArrayList<>();
        return visitAll(state, (backlog, item) -> {
                    if (filter.admits(item, () -> context.records().reasonOf(item))) {
                        selected.add(new MessagePlace(backlog.id().partition().partition(), item.offset()));
                    }
                })
                .thenApply(done -> selected);
    }

    private CompletableFuture<List<MessagePlace>> selectAmong(
            List<MessagePlace> named, DeliveryState state, FailureFilter filter) {
        List<MessagePlace> selected = new ArrayList<>();
        return context.upToDate(group, topic).thenCompose(found -> {
            Deque<MessagePlace> rest = new ArrayDeque<>(new LinkedHashSet<>(named));
            Supplier<List<MessagePlace>> selectRest = () -> {
                for (; !rest.isEmpty(); rest.remove()) {
                    find(found, rest.element())
                            .filter(item -> item.status().deliveryState() == state)
                            .filter(item ->
                                    filter.admits(item, () -> context.records().reasonOf(item)))
                            .ifPresent(item -> selected.add(rest.element()));
                }
                return selected;
            };
            return context.query(selectRest, rest::size);
        });
    }

    private Optional<Item> find(Topic found, MessagePlace place) {
        return context.state()
                .backlog(group, found, Catalog.require(found, place.partition()).partition())
                .flatMap(backlog -> backlog.find(place.offset()));
    }

    private CompletableFuture<Void> visitAll(DeliveryState state, BiConsumer<Backlog, Item> visitor) {
        return context.upToDate(group, topic).thenCompose(found -> {
            CompletableFuture<Void> visited = CompletableFuture.completedFuture(null);
            for (Backlog backlog : context.state().backlogs(group, found)) {
                visited = visited.thenCompose(done -> visit(backlog, state, 0, visitor));
            }
            return visited;
        });
    }

    private CompletableFuture<Void> visit(
            Backlog backlog, DeliveryState state, long fromOffset, BiConsumer<Backlog, Item> visitor) {
        return context.downloadAndSubmit(() -> {
            List<Item> items = Browser.items(backlog, state, fromOffset, STEP_MESSAGES);
            for (Item item : items) {
                try {
                    visitor.accept(backlog, item);
                } catch (SegmentNotCachedException miss) {
                    if (item.offset() == fromOffset) {
                        throw miss;
                    }
                    // Start a new step here, because repeating this one would visit the earlier messages twice.
                    return visit(backlog, state, item.offset(), visitor);
                }
            }
            return items.size() < STEP_MESSAGES
                    ? CompletableFuture.completedFuture(null)
                    : visit(backlog, state, items.get(items.size() - 1).offset() + 1, visitor);
        });
    }
}
