package io.mq.core.state.producer;

import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * An index of producers by last-used time, in buckets of {@link #BUCKET_MILLIS}. It allows idle producers to be found
 * without scanning all producers. Modified by one thread; any thread may read.
 */
final class ProducersByUse {

    /**
     * The bucket width. A busy producer changes buckets once a minute instead of with every batch. The imprecision is
     * negligible, because producers expire only after days.
     */
    static final long BUCKET_MILLIS = 60_000;

    /** Producer ids by the minute of their last use. Invariant: no set is empty. */
    private final NavigableMap<Long, Set<Long>> byMinute = new ConcurrentSkipListMap<>();

    private static long minute(long millis) {
        return Math.floorDiv(millis, BUCKET_MILLIS);
    }

    /** Moves a producer to the bucket of its last-used time. {@code before} is null for a new producer. */
    void changed(ProducerState before, ProducerState after) {
        long minute = minute(after.lastUsedMillis());
        if (before != null) {
            if (minute(before.lastUsedMillis()) == minute) {
                return;
            }
            remove(before);
        }
        byMinute.computeIfAbsent(minute, m -> ConcurrentHashMap.newKeySet()).add(after.id());
    }

    void remove(ProducerState producer) {
        Long minute = minute(producer.lastUsedMillis());
        Set<Long> ids = byMinute.get(minute);
        ids.remove(producer.id());
        if (ids.isEmpty()) {
            byMinute.remove(minute);
        }
    }

    /** Returns the number of non-empty buckets. */
    int minutes() {
        return byMinute.size();
    }

    /** Returns all producers last used before the given time. May include producers used later in the same minute. */
    Stream<Long> until(Instant time) {
        Map<Long, Set<Long>> minutes = byMinute.headMap(minute(time.toEpochMilli()), true);
        return minutes.values().stream().flatMap(Set::stream);
    }
}
