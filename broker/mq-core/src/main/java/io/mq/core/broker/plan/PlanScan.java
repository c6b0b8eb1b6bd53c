package io.mq.core.broker.plan;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Backlog;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.DeliveryFilter;
import io.mq.core.error.BrokerException;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.Topic;
import io.mq.core.plan.Effect;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.LogReader;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogSlice;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Reads messages for one plan, to tell how many of the counted offsets a group would not receive anyway because of its
 * filter, a time to live or compaction.
 *
 * <p>Another node may check the plan, and must get the same result. The scan is therefore bounded by what it reads and not
 * by time, and leaves out tiered segments even if this node has them.
 *
 * <p>Not thread-safe. Blocks on the disk.
 */
final class PlanScan {

    private static final long BYTES_MAX = 64 << 20;

    /** What a smaller message counts as. This limits a plan to 131,072 messages. */
    private static final int MESSAGE_BYTES_MIN = 512;

    /** Each range counts as one more read, because it may need only one message of that read. */
    private static final int READ_BYTES = 32 << 10;

    private final StateView state;
    private final DeliveryContext context;
    private final Predicate<String> isTopicReadable;
    private long bytesLeft = BYTES_MAX;

    /**
     * The offsets to subtract from a count.
     *
     * @param isComplete whether the remainder is exact, and not an upper bound
     */
    record Surplus(long offsets, boolean isComplete) {

        static final Surplus NONE = new Surplus(0, true);
        static final Surplus UNKNOWN = new Surplus(0, false);

        Surplus plus(Surplus other) {
            return new Surplus(offsets + other.offsets, isComplete && other.isComplete);
        }

        long subtractFrom(long count) {
            return Math.max(0, count - offsets);
        }

        /** Like {@link Effect#of}, for a count of offsets that includes this surplus. */
        Effect effect(Effect.Kind kind, long count, String noun, String sentence) {
            String text = isComplete
                    ? sentence
                    : sentence.replace("{}", "up to {}") + " This includes offsets whose messages were not examined.";
            return Effect.of(kind, subtractFrom(count), noun, text);
        }
    }

    /** The {@code count} offsets of a range that pass a test. */
    private record Offsets(long from, long toExclusive, long count, LongPredicate contains) {

        static Offsets all(long from, long toExclusive) {
            return new Offsets(from, toExclusive, toExclusive - from, any -> true);
        }
    }

    /** @param isTopicReadable whether the caller may consume a topic; counts would otherwise reveal its headers */
    PlanScan(StateView state, DeliveryContext context, Predicate<String> isTopicReadable) {
        this.state = state;
        this.context = context;
        this.isTopicReadable = isTopicReadable;
    }

    /** Examines the messages before an offset that the group has not read yet. */
    Surplus ofUnread(String group, Topic topic, PartitionId id, long before) {
        Offsets unread = backlog(group, topic, id)
                .map(queue -> new Offsets(
                        queue.next(), before, queue.countUnreadBelow(before), offset -> !queue.hasRead(offset)))
                .orElseGet(() -> Offsets.all(position(group, topic, id), before));
        return ofUndelivered(group, topic, id, unread);
    }

    /** Examines the {@code count} messages from an offset on that the group has finished. */
    Surplus ofFinished(String group, Topic topic, PartitionId id, long from, long count) {
        Offsets finished = backlog(group, topic, id)
                .map(queue -> new Offsets(from, state.requireLog(topic, id).end(), count, queue::isFinished))
                .orElseGet(() -> Offsets.all(from, from + count));
        return ofUndelivered(group, topic, id, finished);
    }

    /** Examines the group's {@code count} unread or unsettled messages. Only those that a new filter drops remain. */
    Surplus ofNewFilter(String group, Topic topic, PartitionId id, long end, long count, Filter filter) {
        Offsets open = backlog(group, topic, id)
                .map(queue -> new Offsets(queue.firstUnsettled(), end, count, offset -> isUnsettled(queue, offset)))
                .orElseGet(() -> Offsets.all(end - count, end));
        return scan(
                topic,
                id,
                open,
                admitted(state.filter(group), topic, id)
                        .and(admitted(filter, topic, id).negate()));
    }

    private static boolean isUnsettled(Backlog queue, long offset) {
        return !queue.hasRead(offset)
                || queue.items()
                        .find(offset)
                        .filter(item -> !item.status().isDead())
                        .isPresent();
    }

    private Optional<Backlog> backlog(String group, Topic topic, PartitionId id) {
        return state.storedBacklog(group, topic, id.partition());
    }

    private long position(String group, Topic topic, PartitionId id) {
        return Math.max(
                state.offset(group, id).map(GroupOffset::offset).orElse(0L),
                state.requireLog(topic, id).start());
    }

    private Surplus ofUndelivered(String group, Topic topic, PartitionId id, Offsets offsets) {
        Filter filter = state.filter(group);
        boolean getsAll = filter.isAll() && !topic.config().isCompacted() && Expiry.of(topic, 0) == Expiry.NEVER;
        return getsAll ? Surplus.NONE : scan(topic, id, offsets, admitted(filter, topic, id));
    }

    private BiPredicate<RecordBatch, OffsetRecord> admitted(Filter filter, Topic topic, PartitionId id) {
        DeliveryFilter delivery =
                new DeliveryFilter(topic, filter, context.clock().millis());
        return (batch, record) -> delivery.admits(batch, record, id, 1);
    }

    private Surplus scan(Topic topic, PartitionId id, Offsets offsets, BiPredicate<RecordBatch, OffsetRecord> counts) {
        if (!isTopicReadable.test(topic.name())) {
            return Surplus.UNKNOWN;
        }
        if (offsets.count <= 0) {
            return Surplus.NONE;
        }
        SegmentLog log = state.requireLog(topic, id);
        LogReader reader = context.readers().of(id, log);
        long first = Math.max(offsets.from, log.tier().end());
        long next = first;
        long examined = 0;
        long counted = 0;
        bytesLeft -= READ_BYTES;
        try {
            while (next < offsets.toExclusive && examined < offsets.count && bytesLeft > 0) {
                List<RecordBatch> batches = read(reader, next);
                if (batches.isEmpty()) {
                    break;
                }
                for (RecordBatch batch : batches) {
                    for (OffsetRecord record : BatchRecords.of(topic, id, batch).from(next)) {
                        if (record.offset() >= offsets.toExclusive || examined == offsets.count) {
                            break;
                        }
                        if (bytesLeft <= 0) {
                            return new Surplus(examined - counted, false);
                        }
                        bytesLeft -=
                                Math.max(MESSAGE_BYTES_MIN, record.encoded().remaining());
                        if (offsets.contains.test(record.offset())) {
                            counted += counts.test(batch, record) ? 1 : 0;
                            examined++;
                        }
                    }
                    next = batch.nextOffset();
                }
            }
        } catch (InvalidBatchException | BrokerException unreadable) {
            // Delivery reports this. A topic that cannot be read must still have a plan for its deletion.
            return new Surplus(examined - counted, false);
        }
        boolean isComplete = examined == offsets.count || (first == offsets.from && next >= offsets.toExclusive);
        return new Surplus((isComplete ? offsets.count : examined) - counted, isComplete);
    }

    private static List<RecordBatch> read(LogReader reader, long offset) {
        return reader.read(offset, READ_BYTES, LargeBatches.SPLIT) instanceof ReadResult.Found<LogSlice> found
                ? found.value().batches()
                : List.of();
    }
}
