package io.mq.core.search;

import io.mq.core.message.Bounds;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The time and offset range that is searched in each partition. All bounds are inclusive. */
public record Window(
        Optional<Instant> since, Optional<Instant> until, Optional<Long> fromOffset, Optional<Long> toOffset) {
    public static final Window ALL = new Window(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public Window {
        if (since.isPresent() && until.isPresent() && since.get().isAfter(until.get())) {
            throw Bounds.invalid("since", "must not be after until");
        }
        if (fromOffset.isPresent() && toOffset.isPresent() && fromOffset.get() > toOffset.get()) {
            throw Bounds.invalid("fromOffset", "must not be above toOffset");
        }
    }

    Range in(SegmentLog log) throws IOException {
        long from = Math.max(log.start(), fromOffset.orElse(0L));
        long to = Math.min(log.end() - 1, toOffset.orElse(Long.MAX_VALUE)) + 1;
        if (since.isPresent()) {
            from = Math.max(from, log.times().offsetAtTime(since.get().toEpochMilli()));
        }
        if (until.isPresent()) {
            to = Math.min(to, log.times().offsetAtTime(until.get().toEpochMilli() + 1));
        }
        return new Range(from, to);
    }
}
