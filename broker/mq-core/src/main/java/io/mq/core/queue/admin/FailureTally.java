package io.mq.core.queue.admin;

import io.mq.core.backlog.Cause;
import io.mq.core.backlog.Item;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Counts dead or parked messages by failure cause, and by reason and its pattern. Not thread-safe. */
public final class FailureTally {
    /**
     * The maximum number of cause and reason pairs that get their own row. Messages with further pairs count only
     * towards the total. A limit is needed because every message may have a different reason, for example if reasons
     * contain an id.
     */
    private static final int COUNTED_MAX = 2_000;

    /**
     * Beyond this many patterns, the rarer half is forgotten. A frequent failure is thus found even if it comes after
     * thousands of unique ones, but its count may be too low.
     */
    private static final int PATTERNS_MAX = 1_000;

    private static final int SHOWN_MAX = 100;
    private static final int NEAREST_MAX = 3;

    /** The length of the longest reason. */
    private static final int COMPARED_CHARS_MAX = 1_000;

    private final Map<FailureKey, Row> reasons = new LinkedHashMap<>();
    private final Map<FailureKey, Row> patterns = new LinkedHashMap<>();
    private long total;

    /**
     * @param cause empty for messages that a consumer parked explicitly
     * @param text a reason or a pattern
     */
    public record FailureKey(Optional<Cause> cause, String text) {}

    /** @param example the reason of one of the messages */
    public record Row(FailureKey why, String example, long count, long firstMillis, long lastMillis) {
        private Row plus(Row other) {
            return new Row(
                    why,
                    example,
                    count + other.count,
                    Math.min(firstMillis, other.firstMillis),
                    Math.max(lastMillis, other.lastMillis));
        }
    }

    FailureTally() {}

    void add(Item item, String reason) {
        total += item.count();
        FailureKey exact = new FailureKey(item.attributes().cause(), reason);
        if (reasons.size() < COUNTED_MAX || reasons.containsKey(exact)) {
            reasons.merge(exact, new Row(exact, reason, item.count(), item.time(), item.time()), Row::plus);
        }
        FailureKey masked = new FailureKey(exact.cause(), ReasonPattern.of(reason));
        if (patterns.size() == PATTERNS_MAX && !patterns.containsKey(masked)) {
            largestFirst(patterns).skip(PATTERNS_MAX / 2).toList().forEach(rare -> patterns.remove(rare.why()));
        }
        patterns.merge(masked, new Row(masked, reason, item.count(), item.time(), item.time()), Row::plus);
    }

    /** Returns the most frequent reasons, in descending order of count. */
    public List<Row> reasons() {
        return largestFirst(reasons).limit(SHOWN_MAX).toList();
    }

    /** Returns the most frequent patterns, in descending order of count. */
    public List<Row> patterns() {
        return largestFirst(patterns).limit(SHOWN_MAX).toList();
    }

    /** Returns those of the frequent patterns that have at least half of the text's trigrams, the nearest first. */
    public List<Row> nearest(String text) {
        record Scored(Row row, long shared) {}
        Set<String> wanted = trigrams(ReasonPattern.of(text.substring(0, Math.min(text.length(), COMPARED_CHARS_MAX))));
        return patterns().stream()
                .map(row -> new Scored(
                        row,
                        trigrams(row.why().text()).stream()
                                .filter(wanted::contains)
                                .count()))
                .filter(scored -> scored.shared() > 0 && 2 * scored.shared() >= wanted.size())
                .sorted(Comparator.comparingLong(Scored::shared).reversed())
                .limit(NEAREST_MAX)
                .map(Scored::row)
                .toList();
    }

    /** Leaves out the masks, which would make any id resemble every pattern. */
    private static Set<String> trigrams(String pattern) {
        String text = pattern.replace(ReasonPattern.MASK, "").toLowerCase(Locale.ROOT);
        return IntStream.rangeClosed(3, text.length())
                .mapToObj(end -> text.substring(end - 3, end))
                .collect(Collectors.toSet());
    }

    private static Stream<Row> largestFirst(Map<FailureKey, Row> rows) {
        return rows.values().stream()
                .sorted(Comparator.comparingLong(Row::count).reversed());
    }

    public long total() {
        return total;
    }
}
