package io.mq.core.queue;

import io.mq.core.backlog.Cause;
import io.mq.core.backlog.Item;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts dead or parked messages by the cause and reason of their failure. Not thread-safe. */
public final class FailureTally {
    /**
     * The maximum number of cause and reason pairs that get their own row. Messages with further pairs count only
     * towards the total. A limit is needed because every message may have a different reason, for example if reasons
     * contain an id.
     */
    private static final int COUNTED_MAX = 2_000;

    private static final int SHOWN_MAX = 100;

    private final Map<FailureKey, Row> rows = new LinkedHashMap<>();
    private long total;

    /** @param cause empty for messages that a consumer parked explicitly */
    public record FailureKey(Optional<Cause> cause, String reason) {}

    public record Row(FailureKey why, long count, long firstMillis, long lastMillis) {
        private Row plus(Row other) {
            return new Row(
                    why,
                    count + other.count,
                    Math.min(firstMillis, other.firstMillis),
                    Math.max(lastMillis, other.lastMillis));
        }
    }

    FailureTally() {}

    void add(Item item, String reason) {
        total++;
        FailureKey why = new FailureKey(item.attributes().cause(), reason);
        if (rows.size() < COUNTED_MAX || rows.containsKey(why)) {
            rows.merge(why, new Row(why, 1, item.time(), item.time()), Row::plus);
        }
    }

    /** Returns the most frequent failures, in descending order of count. */
    public List<Row> rows() {
        return rows.values().stream()
                .sorted(Comparator.comparingLong(Row::count).reversed())
                .limit(SHOWN_MAX)
                .toList();
    }

    public long total() {
        return total;
    }
}
