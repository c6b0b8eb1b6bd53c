package io.mq.core.queue;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Remembers the offset ranges that this node found damaged on disk, so that a damaged batch is not read again for each
 * of its records.
 */
final class DamagedRecords {
    /** The time after which a damaged range is read from disk again, in case the file has been restored. */
    static final Duration RETRY = Duration.ofSeconds(10);

    /** The maximum number of ranges. Evicting a range is harmless, because the next read detects the damage again. */
    private static final int RANGES_MAX = 1000;

    private final LongSupplier nanoClock;

    /** The damaged ranges, keyed by the location of their first record. Guarded by {@code this}. */
    private final NavigableMap<Place, Range> ranges =
            new TreeMap<>(Comparator.comparing(Place::log).thenComparingLong(Place::offset));

    /** Lets lookups skip the lock on a node that has never found damage. */
    private volatile boolean isEmpty = true;

    /**
     * A range of unreadable records.
     *
     * @param end the next offset that may be readable
     * @param appendedAt an upper bound on the append times of the records in the range
     */
    record Range(Place first, long end, long appendedAt, BrokerException failure, long foundNanos) {}

    DamagedRecords(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Rethrows a read failure unless it was caused by corrupt data on disk. */
    static void requireDamage(BrokerException failure) {
        if (failure.reason() != Reason.CORRUPT_DATA || !(failure.getCause() instanceof IOException)) {
            throw failure;
        }
    }

    synchronized void add(Place place, long end, long appendedAt, BrokerException failure) {
        Optional<Range> adjoining = find(place).or(() -> find(new Place(place.log(), place.offset() - 1)));
        Place first = adjoining.map(Range::first).orElse(place);
        long last = Math.max(end, adjoining.map(Range::end).orElse(end));
        ranges.put(first, new Range(first, last, appendedAt, failure, nanoClock.getAsLong()));
        isEmpty = false;
        if (ranges.size() > RANGES_MAX) {
            ranges.remove(Collections.min(ranges.values(), Comparator.comparingLong(Range::foundNanos)).first);
        }
    }

    /** Removes the range that contains this location. Called after the record was read successfully. */
    void remove(Place place) {
        find(place).ifPresent(this::remove);
    }

    private synchronized void remove(Range range) {
        ranges.remove(range.first);
    }

    Optional<Range> find(Place place) {
        return isEmpty ? Optional.empty() : lookUp(place);
    }

    private synchronized Optional<Range> lookUp(Place place) {
        return Optional.ofNullable(ranges.floorEntry(place))
                .map(Map.Entry::getValue)
                .filter(range -> range.first.log().equals(place.log()) && place.offset() < range.end);
    }

    /**
     * Returns the damaged range that contains this location, or empty if there is none or it is time to retry the read.
     */
    Optional<Range> findRecent(Place place) {
        return find(place).filter(range -> nanoClock.getAsLong() - range.foundNanos < RETRY.toNanos());
    }

    boolean isEmpty() {
        return isEmpty;
    }

    synchronized List<Range> in(PartitionId log) {
        return List.copyOf(
                ranges.subMap(new Place(log, 0), new Place(log, Long.MAX_VALUE)).values());
    }
}
