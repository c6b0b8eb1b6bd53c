package io.mq.core.state.log;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.state.table.StateImage;
import java.util.List;

/**
 * A range of offsets within a partition that a recovery or restore has declared lost. No replica has them, so tiered
 * storage may skip them. Any other missing offsets count as corruption, and another replica may still have them.
 *
 * @param end exclusive
 */
public record LogGap(PartitionId partition, long start, long end) {

    public static List<LogGap> allOf(StateImage image) {
        return image.rows(LogGaps.LOST).entrySet().stream()
                .map(row -> new LogGap(row.getKey().log(), row.getKey().offset(), row.getValue()))
                .toList();
    }

    Place place() {
        return new Place(partition, start);
    }
}
