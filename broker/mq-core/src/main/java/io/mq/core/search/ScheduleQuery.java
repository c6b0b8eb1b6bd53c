package io.mq.core.search;

import io.mq.core.message.Bounds;
import io.mq.core.message.ScheduleId;
import java.time.Instant;
import java.util.Optional;

/**
 * Selects scheduled messages of a topic. All time bounds are inclusive.
 *
 * @param partition empty for all partitions
 * @param since the earliest time at which the broker accepted a message
 * @param cursor the cursor from the previous response; empty for the first request
 */
public record ScheduleQuery(
        String topic,
        Optional<Integer> partition,
        Criteria criteria,
        Optional<Instant> dueFrom,
        Optional<Instant> dueUntil,
        Optional<Instant> since,
        Optional<Instant> until,
        String cursor) {

    public ScheduleQuery {
        if (dueFrom.isPresent() && !isWithin(dueFrom.get(), Optional.empty(), dueUntil)) {
            throw Bounds.invalid("due_from", "must not be after the end of the range of due times");
        }
        if (since.isPresent() && !isWithin(since.get(), Optional.empty(), until)) {
            throw Bounds.invalid("since", "must not be after until");
        }
    }

    public boolean selectsAll() {
        return partition.isEmpty() && dueFrom.isEmpty() && dueUntil.isEmpty() && !needsContent();
    }

    /** Returns whether a message must be read to test it. Otherwise the delay index is enough. */
    boolean needsContent() {
        return since.isPresent()
                || until.isPresent()
                || criteria.key().isPresent()
                || !criteria.headers().isEmpty()
                || !criteria.text().isEmpty()
                || !criteria.filter().isAll();
    }

    boolean coversDueTime(long millis) {
        return isWithin(Instant.ofEpochMilli(millis), dueFrom, dueUntil);
    }

    boolean matches(Findings.Hit message) {
        return isWithin(message.appendTime(), since, until)
                && criteria.areMetBy(
                        message.record(), message.appendTime().toEpochMilli(), () -> ScheduleId.of(message.place()));
    }

    private static boolean isWithin(Instant time, Optional<Instant> first, Optional<Instant> last) {
        return !time.isBefore(first.orElse(Instant.MIN)) && !time.isAfter(last.orElse(Instant.MAX));
    }
}
