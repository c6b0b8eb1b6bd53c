package io.mq.core.state.log;

import io.mq.core.message.PartitionId;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import java.util.List;
import java.util.Map;

/**
 * A range of offsets within a partition that a recovery or restore has declared lost. No replica has them, so tiered
 * storage may skip them. Any other missing offsets count as corruption, and another replica may still have them.
 *
 * <p>A gap is the row {@code gap/<topic id>/<partition>/<start>} of {@link FeatureLevel#NUMBERS}, with the exclusive
 * end as its value. No command changes these rows. An accepted gap has a second row, which starts with {@code hole/}.
 */
public record LogGap(PartitionId partition, long start, long end) {

    private static final String PREFIX = "gap/";
    private static final String ACCEPTED_PREFIX = "hole/";

    public static List<LogGap> allOf(StateImage image) {
        return image.rows(FeatureLevel.NUMBERS).entrySet().stream()
                .filter(row -> row.getKey().startsWith(PREFIX))
                .map(row -> parse(row.getKey(), row.getValue()))
                .toList();
    }

    private static LogGap parse(String name, long end) {
        String[] parts = name.split("/", -1);
        PartitionId partition = new PartitionId(Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
        return new LogGap(partition, Long.parseLong(parts[3]), end);
    }

    /** Replaces the gaps among the rows of {@link FeatureLevel#NUMBERS}. */
    public static void replaceAll(Map<String, Long> numbers, List<LogGap> gaps) {
        numbers.keySet().removeIf(name -> name.startsWith(PREFIX));
        for (LogGap gap : gaps) {
            numbers.put(gap.rowName(PREFIX), gap.end);
        }
        // A gap that has grown must be accepted again.
        numbers.entrySet()
                .removeIf(row -> row.getKey().startsWith(ACCEPTED_PREFIX)
                        && !row.getValue()
                                .equals(numbers.get(
                                        parse(row.getKey(), row.getValue()).rowName(PREFIX))));
    }

    public String acceptanceRow() {
        return rowName(ACCEPTED_PREFIX);
    }

    private String rowName(String prefix) {
        return prefix + partition.topicId() + "/" + partition.partition() + "/" + start;
    }
}
