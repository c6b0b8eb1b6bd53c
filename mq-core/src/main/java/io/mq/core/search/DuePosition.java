package io.mq.core.search;

import io.mq.core.message.Bounds;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A scheduled message's position in the order of due times. It also serves as a cursor, which stays valid on every node
 * while messages are added and removed. Within a partition, the order is that of delivery.
 */
record DuePosition(long dueAt, Place place) implements Comparable<DuePosition> {

    private static final Pattern CURSOR = Pattern.compile("(\\d{1,18})_(\\d{1,9})_(-\\d{1,9})_(\\d{1,18})");

    static DuePosition parse(String cursor, Topic topic) {
        Matcher parts = CURSOR.matcher(cursor);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) != topic.id()) {
            throw Bounds.invalid(
                    "cursor", "does not belong to this topic's scheduled messages; start again at the first page");
        }
        PartitionId log = new PartitionId(topic.id(), Integer.parseInt(parts.group(3)));
        return new DuePosition(Long.parseLong(parts.group(1)), new Place(log, Long.parseLong(parts.group(4))));
    }

    String cursor() {
        return dueAt + "_" + place.log().topicId() + "_" + place.log().partition() + "_" + place.offset();
    }

    @Override
    public int compareTo(DuePosition other) {
        if (dueAt != other.dueAt) {
            return Long.compare(dueAt, other.dueAt);
        }
        int byLog = place.log().compareTo(other.place.log());
        return byLog != 0 ? byLog : Long.compare(place.offset(), other.place.offset());
    }
}
