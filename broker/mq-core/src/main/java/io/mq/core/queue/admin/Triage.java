package io.mq.core.queue.admin;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.state.topic.Catalog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Counts, discards or redrives a queue group's dead or parked messages that match a {@link FailureFilter}. It
 * works in steps, so an operation that fails may be partly done. Repeating the request completes it.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Triage {
    private final QueueContext context;
    private final QueueOperations operations;
    private final String topic;
    private final String group;

    /** @param ranges the number of messages in each unreadable range, by its first message */
    private record Selected(List<MessagePlace> messages, Map<MessagePlace, Long> ranges) {
        void add(MessagePlace place, Item item) {
            if (item.rangeEnd().isPresent()) {
                ranges.put(place, item.count());
            } else {
                messages.add(place);
            }
        }

        long count() {
            return ranges.values().stream().reduce((long) messages.size(), Long::sum);
        }
    }

    Triage(QueueContext context, QueueOperations operations, String topic, String group) {
        this.context = context;
        this.operations = operations;
        this.topic = topic;
        this.group = group;
    }

    public CompletableFuture<FailureTally> tally(DeliveryState state, FailureFilter filter) {
        FailureTally tally = new FailureTally();
        return visit(
                        List.of(state),
                        Optional.empty(),
                        filter,
                        (place, item) -> tally.add(item, context.records().reasonOf(item)))
                .thenApply(done -> tally);
    }

    /**
     * Discards the matching messages and returns their number. A message that changes state meanwhile is not discarded.
     */
    public CompletableFuture<Integer> discard(DiscardRequest request) {
        return select(List.of(request.state()), request.messages(), request.filter())
                .thenCompose(selected -> {
                    int count = saturated(selected.count());
                    int expected = request.expected().orElse(count);
                    if (expected != count) {
                        throw Bounds.invalid(
                                "expected",
                                "is %d, but %d match now; nothing was discarded, review the messages again"
                                        .formatted(expected, count));
                    }
                    return request.isDryRun()
                            ? CompletableFuture.completedFuture(count)
                            : discard(selected, request.state()).thenApply(Triage::saturated);
                });
    }

    private static int saturated(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }

    private CompletableFuture<Long> discard(Selected selected, DeliveryState state) {
        CompletableFuture<Long> discarded = CompletableFuture.completedFuture(0L);
        for (List<MessagePlace> part : partsOf(selected.messages)) {
            discarded = discarded.thenCompose(
                    before -> operations.discard(topic, group, part, state).thenApply(more -> before + more));
        }
        for (Map.Entry<MessagePlace, Long> range : selected.ranges.entrySet()) {
            discarded = discarded.thenCompose(before -> operations
                    .discardRange(topic, group, range.getKey(), range.getValue())
                    .thenApply(more -> before + more));
        }
        return discarded;
    }

    /**
     * Redrives the matching messages as one job, and completes when the whole selection is durable. If none match, the
     * current job is unchanged.
     */
    public CompletableFuture<RedriveSelection.Result> redrive(RedriveSelection selection) {
        RedriveRequest start = selection.start();
        Optional<List<MessagePlace>> named = Optional.of(start.messages()).filter(some -> !some.isEmpty());
        return select(selection.states(), named, selection.filter())
                .thenApply(Selected::messages)
                .thenCompose(messages -> redrive(selection.isDryRun() ? List.of() : messages, start.perSecond())
                        .thenApply(job -> new RedriveSelection.Result(messages.size(), job)));
    }

    private CompletableFuture<RedriveProgress> redrive(List<MessagePlace> messages, int perSecond) {
        CompletableFuture<RedriveProgress> progress =
                operations.redrive(topic, group, RedriveRequest.of(RedriveRequest.Action.SHOW));
        List<List<MessagePlace>> parts = partsOf(messages);
        for (int i = 0; i < parts.size(); i++) {
            RedriveRequest request = new RedriveRequest(RedriveRequest.Action.START, parts.get(i), perSecond);
            boolean continues = i > 0;
            progress = progress.thenCompose(before -> operations.redrive(topic, group, request, continues));
        }
        return progress;
    }

    private static List<List<MessagePlace>> partsOf(List<MessagePlace> messages) {
        return IntStream.iterate(0, from -> from < messages.size(), from -> from + QueueContext.MESSAGES_MAX)
                .mapToObj(from -> messages.subList(from, Math.min(messages.size(), from + QueueContext.MESSAGES_MAX)))
                .toList();
    }

    private CompletableFuture<Selected> select(
            List<DeliveryState> states, Optional<List<MessagePlace>> named, FailureFilter filter) {
        Selected selected = new Selected(new ArrayList<>(), new LinkedHashMap<>());
        return visit(states, named, filter, selected::add).thenApply(done -> selected);
    }

    private CompletableFuture<Void> visit(
            List<DeliveryState> states,
            Optional<List<MessagePlace>> named,
            FailureFilter filter,
            BiConsumer<MessagePlace, Item> visitor) {
        return context.upToDate(group, topic).thenCompose(found -> {
            named.ifPresent(places -> places.forEach(place -> Catalog.require(found, place.partition())));
            CompletableFuture<Void> visited = CompletableFuture.completedFuture(null);
            for (Backlog backlog : context.state().backlogs(group, found)) {
                int partition = backlog.id().partition().partition();
                Optional<NavigableSet<Long>> offsets = named.map(places -> offsetsIn(partition, places));
                for (DeliveryState state : states) {
                    FailureScan scan = new FailureScan(context, backlog, state, offsets, item -> {
                        if (matches(filter, found, item)) {
                            visitor.accept(new MessagePlace(partition, item.offset()), item);
                        }
                    });
                    visited = visited.thenCompose(done -> scan.run());
                }
            }
            return visited;
        });
    }

    private boolean matches(FailureFilter filter, Topic found, Item item) {
        return filter.admits(
                item, () -> context.records().reasonOf(item), () -> Browser.content(context, found, item.content()));
    }

    private static NavigableSet<Long> offsetsIn(int partition, List<MessagePlace> places) {
        return places.stream()
                .filter(place -> place.partition() == partition)
                .map(MessagePlace::offset)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
