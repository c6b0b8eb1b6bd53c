package io.mq.core.overview;

import io.mq.core.overview.Gauges.GroupReading;
import io.mq.core.overview.Gauges.PartitionReading;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * A snapshot of every group's position and lag in each partition.
 *
 * <p>The values are packed into arrays to save memory. The sampler keeps up to five snapshots, and all of them must fit
 * into the fixed number of bytes that the memory budget allows per committed offset.
 */
final class PartitionCounts {
    private static final int CONSUMED = 0;
    private static final int LAG_MESSAGES = 1;
    private static final int LAG_MILLIS = 2;
    private static final int FIELDS = 3;
    private static final long NOT_READ = Long.MIN_VALUE;

    private record GroupTopic(String group, String topic) {}

    /**
     * One array per group and topic. Each partition takes three consecutive elements: the position, the lag in
     * messages, and the lag in milliseconds.
     */
    private final Map<GroupTopic, long[]> rows = new HashMap<>();

    PartitionCounts(List<GroupReading> groups) {
        for (GroupReading group : groups) {
            Map<String, Integer> widths = new HashMap<>();
            group.partitions().forEach(each -> widths.merge(each.topic(), each.index() + 1, Math::max));
            for (PartitionReading each : group.partitions()) {
                long[] row = rows.computeIfAbsent(
                        new GroupTopic(group.name(), each.topic()), key -> emptyRow(widths.get(key.topic)));
                int at = each.index() * FIELDS;
                row[at + CONSUMED] = each.consumed();
                row[at + LAG_MESSAGES] = each.lag().messages();
                row[at + LAG_MILLIS] = each.lag().ageMillis();
            }
        }
    }

    private static long[] emptyRow(int partitions) {
        long[] row = new long[partitions * FIELDS];
        Arrays.fill(row, NOT_READ);
        return row;
    }

    private static boolean has(long[] row, int at) {
        return row != null && at < row.length && row[at + CONSUMED] != NOT_READ;
    }

    /**
     * Returns this snapshot's reading for the same partition as the newer reading {@code later}, or empty if there is
     * none. The caller compares the two readings to compute a trend. If the position and the lag are unchanged, returns
     * {@code later} itself.
     */
    Optional<PartitionReading> find(String group, PartitionReading later) {
        long[] row = rows.get(new GroupTopic(group, later.topic()));
        int at = later.index() * FIELDS;
        if (!has(row, at)) {
            return Optional.empty();
        }
        if (row[at + CONSUMED] == later.consumed()
                && row[at + LAG_MESSAGES] == later.lag().messages()) {
            return Optional.of(later);
        }
        Lag lag = new Lag(row[at + LAG_MESSAGES], row[at + LAG_MILLIS], Lag.NONE.oldestMillis());
        return Optional.of(new PartitionReading(later.topic(), later.partition(), row[at + CONSUMED], lag));
    }

    /**
     * Calls the action for each partition in which a group has advanced since {@code before}, with the number of
     * messages consumed. Partitions that are missing from either snapshot are ignored.
     */
    void forEachAdvance(PartitionCounts before, ObjLongConsumer<Counts.Key> action) {
        rows.forEach((key, row) -> {
            long[] earlier = before.rows.get(key);
            for (int at = 0; at < row.length; at += FIELDS) {
                if (has(earlier, at) && row[at + CONSUMED] > earlier[at + CONSUMED]) {
                    action.accept(
                            new Counts.Key(key.group, key.topic, at / FIELDS),
                            row[at + CONSUMED] - earlier[at + CONSUMED]);
                }
            }
        });
    }
}
