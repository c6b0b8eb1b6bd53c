package io.mq.core.checkpoint;

import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.Logs;
import io.mq.core.state.log.SegmentName;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** Checks that the segments of a Raft snapshot hold every offset that its state expects. Not thread-safe. */
final class RaftSnapshotCoverage {

    /** @param file null for a gap or a tiered segment */
    private record Span(long from, long toExclusive, Path file) {}

    /** Stands for the end of a segment that is known to be damaged, and so accounts for everything up to the next. */
    static final long UNKNOWN_END = -1;

    private final StateImage image;
    private final Map<PartitionId, List<Span>> spans = new HashMap<>();
    private final NavigableSet<Place> fileStarts =
            new TreeSet<>(Comparator.comparing(Place::log).thenComparingLong(Place::offset));

    RaftSnapshotCoverage(StateImage image) {
        this.image = image;
        LogGap.allOf(image).forEach(gap -> spansOf(gap.partition()).add(new Span(gap.start(), gap.end(), null)));
    }

    private List<Span> spansOf(PartitionId log) {
        return spans.computeIfAbsent(log, any -> new ArrayList<>());
    }

    void add(Path file, long endOffset) {
        SegmentName.parse(
                        file,
                        id -> Optional.ofNullable(image.rows(Catalog.TOPICS).get(id)))
                .ifPresent(name -> {
                    spansOf(name.log()).add(new Span(name.baseOffset(), endOffset, file));
                    fileStarts.add(new Place(name.log(), name.baseOffset()));
                });
    }

    /** @throws CorruptFileException for the file after which offsets are missing */
    void requireComplete() throws IOException {
        for (TieredSegment tiered : image.rows(Logs.TIERED).values()) {
            // A file replaces the receiver's copy, so it must be complete even if its segment is tiered.
            // The exception is a restored copy that is split at its gaps, because the sender cannot repair it.
            Place lastFile = fileStarts.lower(new Place(tiered.partition(), tiered.endOffset()));
            if (!tiered.place().equals(lastFile)) {
                spansOf(tiered.partition()).add(new Span(tiered.baseOffset(), tiered.endOffset(), null));
            }
        }
        for (Map.Entry<PartitionId, LogState> log : image.rows(Logs.LOGS).entrySet()) {
            // A recovery does not declare the gaps that it leaves in side logs.
            if (!log.getKey().isSide()) {
                requireComplete(log.getKey(), log.getValue());
            }
        }
    }

    private void requireComplete(PartitionId log, LogState state) throws IOException {
        List<Span> sorted = spansOf(log);
        sorted.add(new Span(state.end(), state.end(), null));
        sorted.sort(Comparator.comparingLong(Span::from));
        long next = state.start();
        Span last = null;
        for (Span span : sorted) {
            if (span.from > next && next < state.end() && (last == null || last.toExclusive != UNKNOWN_END)) {
                String missing = "the sender lacks offsets %d to %d of partition %s of the topic with id %d"
                        .formatted(next, span.from - 1, log.name(), log.topicId());
                throw last == null ? new IOException(missing) : new CorruptFileException(last.file, 0, missing);
            }
            next = Math.max(next, span.toExclusive);
            last = span.file == null ? last : span;
        }
    }
}
