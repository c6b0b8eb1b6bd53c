package io.mq.cli.message;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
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
 */
final class EndOffsetTracker {

    private final RestClient rest;
    private final ReadSpec spec;
    private final String topicName;

    /** End offsets by partition, for the partitions that are not finished yet. */
    private final Map<Integer, Long> ends = new TreeMap<>();

    private final Map<Integer, Long> next = new HashMap<>();

    EndOffsetTracker(RestClient rest, ReadSpec spec, Json topic) {
        this.rest = rest;
        this.spec = spec;
        this.topicName = topic.text("name");
        long endMax = spec.to().offset().map(last -> last + 1).orElse(Long.MAX_VALUE);
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            long end = Math.min(partition.number("endOffset"), endMax);
            if (spec.covers(number) && end > partition.number("startOffset")) {
                ends.put(number, end);
            }
        }
    }

    boolean isReached() {
        return ends.isEmpty();
    }

    /**
     * Records that a message was received. Returns true if the message is within the range and its
     * partition was not already finished.
     */
    boolean admits(int partition, long offset, Instant timestamp) {
        boolean isTooLate = spec.to().time().filter(timestamp::isAfter).isPresent();
        long end = isTooLate ? 0 : ends.getOrDefault(partition, 0L);
        next.put(partition, offset + 1);
        if (offset + 1 >= end) {
            ends.remove(partition);
        }
        return offset < end;
    }

    /**
     * Queries the node and marks partitions with no remaining messages as finished. Stops at the first partition that
     * still has messages.
     */
    void queryNode() {
        Json group = spec.group()
                .flatMap(name -> rest.find(Route.of("groups", name)))
                .orElse(Json.empty());
        for (Json progress : group.objects("partitions")) {
            if (progress.text("topic").equals(topicName) && progress.has("committedOffset")) {
                next.put((int) progress.number("partition"), progress.number("committedOffset"));
            }
        }
        for (Integer partition : List.copyOf(ends.keySet())) {
            if (hasMore(partition, group.object("settings").text("filter"))) {
                return;
            }
            ends.remove(partition);
        }
    }

    private boolean hasMore(int partition, String filter) {
        Position from = next.containsKey(partition)
                ? new Position(false, Optional.of(next.get(partition)), Optional.empty())
                : spec.from();
        long end = ends.get(partition);
        if (from.isLatest() || from.offset().orElse(0L) >= end) {
            return false;
        }
        Route left = Route.of("topics", topicName, "messages")
                .with("order", "oldest")
                .with("partition", partition)
                .with("fromOffset", from.offset().orElse(null))
                .with("since", from.time().orElse(null))
                .with("toOffset", end - 1)
                .with("filter", filter)
                .with("truncate", 1);
        List<Json> found = new ArrayList<>();
        Search.run(rest, left, 1, page -> found.addAll(page.objects("messages")));
        return !found.isEmpty();
    }
}
