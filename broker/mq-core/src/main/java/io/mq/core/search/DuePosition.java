package io.mq.core.search;

import io.mq.core.message.Place;

/** A scheduled message's position in the order of due times. Within a partition, that is the order of delivery. */
record DuePosition(long dueAt, Place place) implements Comparable<DuePosition> {

    @Override
    public int compareTo(DuePosition other) {
        if (dueAt != other.dueAt) {
            return Long.compare(dueAt, other.dueAt);
        }
        int byLog = place.log().compareTo(other.place.log());
        return byLog != 0 ? byLog : Long.compare(place.offset(), other.place.offset());
    }
}
