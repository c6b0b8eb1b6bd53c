package io.mq.core.storage;

import io.mq.core.storage.segment.LogSegment;
import io.mq.core.task.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** The segments of a shard that await a repair, with at most one entry for each file. Thread-safe. */
public final class DamagedSegments {

    private final ConcurrentSkipListMap<Path, DamagedSegment> byFile = new ConcurrentSkipListMap<>();

    /** Guarded by {@code this}. */
    private boolean isClosed;

    /** Returns the damaged segments that have not been deleted, sorted by file name. */
    public List<DamagedSegment> all() {
        byFile.values().removeIf(damaged -> !damaged.isCurrent());
        return List.copyOf(byFile.values());
    }

    void add(SegmentLog log, LogSegment segment, IOException cause) {
        byFile.merge(
                segment.file(),
                new DamagedSegment(log, segment, cause),
                (known, added) -> known.isCurrent() ? known : added);
    }

    Optional<DamagedSegment> find(LogSegment segment) {
        return Optional.ofNullable(byFile.get(segment.file())).filter(damaged -> damaged.segment() == segment);
    }

    void remove(DamagedSegment repaired) {
        byFile.remove(repaired.file(), repaired);
    }

    /** Runs a step of a repair. A download can outlast the shard, whose files must then stay untouched. */
    public synchronized void whileOpen(Action step) throws IOException {
        if (isClosed) {
            throw new IOException("the node is stopping");
        }
        step.run();
    }

    /** Waits for the current step of a repair, and refuses further ones. */
    public synchronized void close() {
        isClosed = true;
    }
}
