package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.command.SettleCommand.MessageSettlement;
import io.mq.core.command.SettleCommand.SettlementAction;
import io.mq.core.message.Place;
import io.mq.core.message.ScheduleId;
import io.mq.core.message.Topic;
import io.mq.core.state.DelayIndex;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Describes damaged queued and scheduled messages, and how an operator can fix them. Never reads the disk. */
final class DamageReport {
    /**
     * The reason stored when the broker parks a damaged message. Other nodes, and this node after a restart, recognize
     * damaged messages by this text.
     */
    private static final String PARKED_REASON = "damaged on disk";

    private static final int RUNS_NAMED_MAX = 10;

    private DamageReport() {}

    static MessageSettlement park(long offset, long leaseId) {
        return new MessageSettlement(offset, leaseId, SettlementAction.PARK, Optional.empty(), PARKED_REASON);
    }

    static boolean isParkedAsDamaged(Item item) {
        return item.status() == Status.PARKED && item.attributes().reason().equals(PARKED_REASON);
    }

    static Optional<String> of(QueueContext context, Topic topic, Backlog backlog) {
        DamagedRecords damaged = context.records().damaged();
        Stream<Item> setAside = Stream.of(Status.PARKED, Status.DEAD_LETTER_PENDING)
                .flatMap(status -> backlog.list(status, 0, QueueContext.MESSAGES_MAX).stream());
        Stream<Item> inRanges = damaged.in(backlog.id().partition()).stream()
                .flatMap(range -> EnumSet.allOf(Status.class).stream()
                        .flatMap(status -> backlog.list(status, range.first().offset(), count(range)).stream()));
        NavigableSet<Long> offsets = new TreeSet<>();
        Stream.concat(setAside, inRanges)
                .filter(item ->
                        isParkedAsDamaged(item) || damaged.find(item.content()).isPresent())
                .limit(2 * QueueContext.MESSAGES_MAX)
                .forEach(item -> offsets.add(item.offset()));
        return offsets.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "partition %d of topic '%s' is damaged on disk at offset %s; other messages are still delivered. Skip the damaged messages, or restore the file and free them"
                                .formatted(
                                        backlog.id().partition().partition(),
                                        topic.name(),
                                        runs(offsets, Long::toString)));
    }

    static Optional<String> of(QueueContext context, Topic topic, DelayIndex delayIndex) {
        NavigableSet<Long> offsets = new TreeSet<>();
        long first = delayIndex.firstWaiting();
        for (DamagedRecords.Range range : context.records().damaged().in(delayIndex.log())) {
            LongStream.range(Math.max(first, range.first().offset()), range.end())
                    .filter(delayIndex::isWaiting)
                    .limit(Math.max(0, QueueContext.MESSAGES_MAX - offsets.size()))
                    .forEach(offsets::add);
        }
        return offsets.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the scheduled message %s of topic '%s' is damaged on disk; other messages are still delivered. Cancel the message, or restore the file"
                                .formatted(
                                        runs(offsets, offset -> ScheduleId.of(new Place(delayIndex.log(), offset))),
                                        topic.name()));
    }

    private static int count(DamagedRecords.Range range) {
        return (int)
                Math.min(QueueContext.MESSAGES_MAX, range.end() - range.first().offset());
    }

    /** Formats offsets as ranges, such as "3, 7 to 9". Appends "and more" if the list may be incomplete. */
    private static String runs(NavigableSet<Long> offsets, LongFunction<String> name) {
        List<String> runs = new ArrayList<>();
        Long first = offsets.first();
        while (first != null && runs.size() < RUNS_NAMED_MAX) {
            long last = first;
            while (offsets.contains(last + 1)) {
                last++;
            }
            runs.add(last == first ? name.apply(first) : name.apply(first) + " to " + name.apply(last));
            first = offsets.higher(last);
        }
        return String.join(", ", runs)
                + (first != null || offsets.size() >= QueueContext.MESSAGES_MAX ? " and more" : "");
    }
}
