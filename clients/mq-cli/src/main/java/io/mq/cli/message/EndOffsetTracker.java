package io.mq.cli.message;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects when a consumer has read all messages of one topic that existed when the consumer started, up to {@link ReadSpec#to}.
 *
 * <p>Tracking received offsets is not enough: expired and filtered messages never arrive, and some partitions may
 * belong to other group members. A timeout is not enough either, because the node may be slow. So when a poll returns
 * nothing, this class queries the node for remaining messages.
 *
 * <p>Compaction can remove an unread message in favour of one beyond the end. A compacted partition is therefore read in
 * rounds. If a round has skipped offsets, another one reads on to the offset before which their replacements must be.
 */
public final class EndOffsetTracker {

    /** Each round follows a compaction. A reader that is overtaken this often is too slow to ever finish. */
    private static final int ROUNDS_MAX = 20;

    /** Obtains messages from elsewhere that were deleted from the log before they were read. */
    @FunctionalInterface
    public interface Fallback {
        Fallback NONE = (partition, toExclusive) -> 0;

        /** Returns the number of messages found. */
        long readBefore(int partition, long toExclusive);
    }

    /** The unread offsets of a partition. */
    private static final class Range {
        final int partition;
        long next;
        long end;

        /** The time at which reading begins. While it is present, {@code next} is only a lower bound. */
        Optional<Instant> since = Optional.empty();

        int round = 1;

        /** Whether this round has skipped any offsets, and whether retention or a purge had deleted some of them. */
        boolean hasSkipped;

        boolean hasSkippedDeleted;

        Range(int partition, long next, long end) {
            this.partition = partition;
            this.next = next;
            this.end = end;
        }

        void moveTo(long offset) {
            next = Math.max(next, offset);
            since = Optional.empty();
        }
    }

    private final RestClient rest;
    private final ReadSpec spec;
    private final Json topic;
    private final Fallback fallback;
    private final long endMax;
    private final Map<Integer, Range> unfinished = new TreeMap<>();

    /** The topic's description, if it has been fetched since messages last arrived; otherwise null. */
    private Json current;

    /** The partitions of {@link #current}, which are too many to convert for each skipped offset. */
    private List<Json> currentPartitions = List.of();

    private long addedOffsets;

    /** @param topic the topic description returned by the node */
    public EndOffsetTracker(RestClient rest, ReadSpec spec, Json topic, Fallback fallback) {
        this.rest = rest;
        this.spec = spec;
        this.topic = topic;
        this.fallback = fallback;
        this.endMax = spec.to().offset().map(last -> last + 1).orElse(Long.MAX_VALUE);
        Map<Integer, Long> committed = committedOffsets(describeGroup());
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            Range range =
                    new Range(number, partition.number("startOffset"), Math.min(partition.number("endOffset"), endMax));
            if (spec.covers(number) && range.end > range.next) {
                unfinished.put(number, range);
            }
            if (committed.containsKey(number)) {
                range.moveTo(committed.get(number));
            } else {
                range.moveTo(
                        spec.from().isLatest()
                                ? range.end
                                : spec.from().offset().orElse(0L));
                range.since = spec.from().time();
            }
        }
    }

    String topicName() {
        return topic.text("name");
    }

    boolean isReached() {
        return unfinished.isEmpty();
    }

    /** Returns the offset before which a partition must be read, as far as is known yet, or 0 if it is finished. */
    public long end(int partition) {
        return unfinished.containsKey(partition) ? unfinished.get(partition).end : 0;
    }

    /** Returns how far the ends of all partitions have been moved. */
    public long addedOffsets() {
        return addedOffsets;
    }

    /** Call this after each read, because only a later description of the topic explains the offsets that it skipped. */
    public void afterRead() {
        current = null;
    }

    /**
     * Records that a message was received. Returns true if the message is within the range and its
     * partition was not already finished.
     */
    public boolean admits(int partition, long offset, Instant timestamp) {
        Range range = unfinished.get(partition);
        if (range != null) {
            // A group can be behind the expected offset, for example after a seek.
            range.next = Math.min(range.next, offset);
            skipTo(partition, offset);
        }
        if (!unfinished.containsKey(partition)) {
            return false;
        }
        if (spec.to().time().filter(timestamp::isAfter).isPresent()) {
            range.end = offset;
            if (range.round > 1 || neededEnd(range) > offset) {
                warnOfKeysBeyondRange();
            }
            unfinished.remove(partition);
            return false;
        }
        range.moveTo(offset + 1);
        skipTo(partition, offset + 1);
        return true;
    }

    /** Records that no more messages before an offset will arrive. */
    public void skipTo(int partition, long offset) {
        for (Range range = unfinished.get(partition); range != null; range = unfinished.get(partition)) {
            skip(range, Math.min(offset, range.end));
            if (range.next < range.end) {
                return;
            }
            endRound(range);
        }
    }

    private void skip(Range range, long toExclusive) {
        if (toExclusive <= range.next) {
            return;
        }
        range.hasSkipped = true;
        long deletedEnd = Math.min(toExclusive, describe(range).number("startOffset"));
        // If a retained message precedes the start time, so did the deleted ones.
        if (deletedEnd > range.next && (range.since.isEmpty() || deletedEnd == toExclusive)) {
            range.hasSkippedDeleted = true;
            reportDeleted(range, deletedEnd);
        }
        range.moveTo(toExclusive);
    }

    private void reportDeleted(Range range, long toExclusive) {
        long missed = toExclusive - range.next - fallback.readBefore(range.partition, toExclusive);
        // With delete_settled, the messages that other members or the group's filter have passed are deleted at once.
        boolean isSettled = spec.group().isPresent()
                && topic.object("config").text("deleteSettled").equals("true");
        if (missed > 0 && !isSettled) {
            rest.warn("missed up to %s of topic '%s', partition %d: offsets %d to %d were deleted before they were read"
                    .formatted(
                            Units.count(missed, "message"), topicName(), range.partition, range.next, toExclusive - 1));
        }
    }

    private void endRound(Range range) {
        long needed = neededEnd(range);
        if (needed > endMax) {
            warnOfKeysBeyondRange();
        }
        long end = Math.min(needed, endMax);
        if (end <= range.end) {
            unfinished.remove(range.partition);
            return;
        }
        if (range.round == ROUNDS_MAX) {
            throw ExitException.failed(
                    "keys of topic '%1$s' may be missing, because compaction overtook this command %2$d times; delay compaction with 'mq topic alter %1$s --compaction-lag-min 1h', and try again"
                            .formatted(topicName(), ROUNDS_MAX));
        }
        range.hasSkipped = false;
        addedOffsets += end - range.end;
        range.end = end;
        range.round++;
        range.hasSkippedDeleted = false;
    }

    /** Returns an offset before which the replacements of this round's skipped messages are. */
    private long neededEnd(Range range) {
        if (!range.hasSkipped || !(isCompacted(topic) || isCompacted(describeTopic()))) {
            return range.end;
        }
        Json page = rest.get(Route.of("topics", topicName(), "partitions", range.partition, "messages")
                .with("offset", describe(range).number("endOffset"))
                .with("max", 1));
        // Retention deletes a key's old message wherever the new one is.
        return page.number(range.hasSkippedDeleted || !page.has("compactionLimit") ? "endOffset" : "compactionLimit");
    }

    private static boolean isCompacted(Json described) {
        return described.object("config").text("cleanupPolicy").startsWith("compact");
    }

    private void warnOfKeysBeyondRange() {
        rest.warn(
                "topic '%s' is compacted, so keys that were updated after --to may be missing".formatted(topicName()));
    }

    private Json describeTopic() {
        if (current == null) {
            current = rest.get(Route.of("topics", topicName()));
            currentPartitions = current.objects("partitions");
            if (current.number("id") != topic.number("id")) {
                throw ExitException.failed(
                        "topic '%s' was deleted and created again while it was read".formatted(topicName()));
            }
        }
        return current;
    }

    private Json describe(Range range) {
        var _ = describeTopic();
        return currentPartitions.get(range.partition);
    }

    private Json describeGroup() {
        return spec.group().flatMap(name -> rest.find(Route.of("groups", name))).orElse(Json.empty());
    }

    private Map<Integer, Long> committedOffsets(Json group) {
        Map<Integer, Long> offsets = new HashMap<>();
        for (Json progress : group.objects("partitions")) {
            if (progress.text("topic").equals(topicName()) && progress.has("committedOffset")) {
                offsets.put((int) progress.number("partition"), progress.number("committedOffset"));
            }
        }
        return offsets;
    }

    /**
     * Queries the node and ends the rounds of partitions with no remaining messages. Stops at the first partition that
     * still has messages.
     */
    void queryNode() {
        Json group = describeGroup();
        afterRead();
        committedOffsets(group).forEach(this::skipTo);
        List<Range> exhausted = unfinished.values().stream()
                .takeWhile(range -> !hasMore(range, group.object("settings").text("filter")))
                .toList();
        afterRead();
        exhausted.forEach(range -> skipTo(range.partition, range.end));
    }

    private boolean hasMore(Range range, String filter) {
        if (range.next >= range.end) {
            return false;
        }
        Route left = Route.of("topics", topicName(), "messages")
                .with("order", "oldest")
                .with("partition", range.partition)
                .with("fromOffset", range.next)
                .with("since", range.since.orElse(null))
                .with("toOffset", range.end - 1)
                .with("filter", filter)
                .with("truncate", 1);
        List<Json> found = new ArrayList<>();
        Search.run(rest, left, 1, page -> found.addAll(page.objects("messages")));
        return !found.isEmpty();
    }
}
