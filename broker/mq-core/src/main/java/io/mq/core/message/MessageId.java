package io.mq.core.message;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats the id of a stored message: {@code <topic id>-<partition>-<offset>}. The id is unique within a data
 * directory, because topic ids are never reused. It is computed on demand and not stored in the log.
 */
public final class MessageId {

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})-(\\d{1,7})-(\\d{1,18})");

    private MessageId() {}

    /** Returns the place that a message id names in its partition, or that a schedule id names in its side log. */
    public static Place parse(String id) {
        if (ScheduleId.isValid(id)) {
            return ScheduleId.parse(id);
        }
        Matcher parts = FORM.matcher(id);
        if (!parts.matches()) {
            throw Bounds.invalid("id", "must be an id that a publish returned, such as 7-0-15 or 7-0.2-15");
        }
        return new Place(
                new PartitionId(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))),
                Long.parseLong(parts.group(3)));
    }

    public static String of(PartitionId partition, long offset) {
        return partition.topicId() + "-" + partition.partition() + "-" + offset;
    }

    /** Returns the text that precedes the offset in the ids of a partition. */
    public static String prefixOf(PartitionId partition) {
        return partition.topicId() + "-" + partition.partition() + "-";
    }
}
