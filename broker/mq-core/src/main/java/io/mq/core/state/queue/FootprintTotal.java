package io.mq.core.state.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Footprint;
import io.mq.core.memory.DirtySet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Sums the footprints of a shard's backlogs, and measures only those that have changed. Thread-safe. */
final class FootprintTotal {
    private final DirtySet<Backlog> changed = new DirtySet<>();

    /** This field and the next are guarded by {@code this}. */
    private final Map<Backlog, Footprint> measured = new HashMap<>();

    private Footprint total = Footprint.NONE;

    /** Must be called after the change. */
    void changed(Backlog backlog) {
        changed.add(backlog);
    }

    synchronized void remove(Backlog backlog) {
        changed.remove(backlog);
        subtract(measured.remove(backlog));
    }

    synchronized Footprint get() {
        changed.drain(backlog -> {
            Footprint now = backlog.footprint();
            total = total.plus(now);
            subtract(measured.put(backlog, now));
        });
        return total;
    }

    private void subtract(Footprint former) {
        total = total.minus(Objects.requireNonNullElse(former, Footprint.NONE));
    }

    synchronized void clear() {
        changed.drain(backlog -> {});
        measured.clear();
        total = Footprint.NONE;
    }
}
