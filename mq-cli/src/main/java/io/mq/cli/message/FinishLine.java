package io.mq.cli.message;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ends that a topic's partitions had when a reading began. Counting offsets does not tell when they are reached:
 * expired and filtered messages never come, and other members read some. Silence does not either, since a node may be
 * slow. So when nothing comes, the node is asked whether anything is left.
 */
final class FinishLine {

    private final RestClient rest;
    private final Reading reading;

    /** The end offsets of the partitions that are not finished. */
    private final Map<Integer, Long> ends = new TreeMap<>();

    private final Map<Integer, Long> next = new HashMap<>();

    FinishLine(RestClient rest, Reading reading, Json topic) {
        this.rest = rest;
        this.reading = reading;
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            if (reading.covers(number) && partition.number("endOffset") > partition.number("startOffset")) {
                ends.put(number, partition.number("endOffset"));
            }
        }
    }

    boolean isReached() {
        return ends.isEmpty();
    }

    /** Notes that a message has come, and says whether it lies before the line. */
    boolean admits(int partition, long offset) {
        long end = ends.getOrDefault(partition, 0L);
        next.put(partition, offset + 1);
        if (offset + 1 >= end) {
            ends.remove(partition);
        }
        return offset < end;
    }

    /** Finishes partitions from which nothing is to come, until it finds one that is worth waiting for. */
    void askNode() {
        Json group = reading.group()
                .flatMap(name -> rest.find(Route.of("groups", name)))
                .orElse(Json.empty());
        for (Json progress : group.objects("partitions")) {
            if (progress.text("topic").equals(reading.topic()) && progress.has("committedOffset")) {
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
                : reading.from();
        long end = ends.get(partition);
        if (from.isLatest() || from.offset().orElse(0L) >= end) {
            return false;
        }
        Route left = Route.of("topics", reading.topic(), "messages")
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
