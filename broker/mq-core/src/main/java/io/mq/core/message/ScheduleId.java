package io.mq.core.message;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats and parses the id of a scheduled message: {@code <topic id>-<partition>.<side log>-<offset in side log>}. */
public final class ScheduleId {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})-(\\d{1,7})\\.([1-5])-(\\d{1,18})");

    private ScheduleId() {}

    public static boolean isValid(String id) {
        return FORM.matcher(id).matches();
    }

    public static String of(Place place) {
        return place.log().topicId() + "-" + place.log().name() + "-" + place.offset();
    }

    @SuppressWarnings("EnumOrdinal") // A schedule id contains the ordinal of its side log kind.
    public static Place parse(String id) {
        Matcher parts = FORM.matcher(id);
        if (!parts.matches()) {
            throw Bounds.invalid("schedule_id", "must be an id returned by a publish, such as 7-0.2-15");
        }
        PartitionId partition = new PartitionId(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
        return new Place(
                partition.side(SideLogKind.values()[Integer.parseInt(parts.group(3))]), Long.parseLong(parts.group(4)));
    }
}
