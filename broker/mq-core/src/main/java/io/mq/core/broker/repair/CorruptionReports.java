package io.mq.core.broker.repair;

import io.mq.core.broker.shard.Shards;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.state.log.SegmentName;
import io.mq.core.storage.DamagedRange;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Passes reports of corrupt data to their segments, and describes the damage that remains. Thread-safe. */
public final class CorruptionReports {

    private static final Logger LOG = System.getLogger(CorruptionReports.class.getName());

    /** Further reports would not help the operator. */
    private static final int REPORTS_MAX = 100;

    private static final int RANGES_MAX = 20;

    private final Shards shards;
    private final LongAdder repaired = new LongAdder();

    /** The findings in tiered segments that match their checksums, but fail authentication. */
    private final Map<TieredSegment, String> tiered = new ConcurrentHashMap<>();

    public CorruptionReports(Shards shards) {
        this.shards = shards;
    }

    /** Reports what a user of a segment has found. Logs report their own read errors. */
    public void found(IOException damage) {
        if (damage instanceof CorruptFileException corrupt) {
            SegmentName.parse(corrupt.file(), shards.state()::topic)
                    .ifPresent(name -> shards.state().log(name.log()).ifPresent(log -> found(name, log, corrupt)));
        }
    }

    private void found(SegmentName name, SegmentLog log, CorruptFileException damage) {
        if (log.damage().report(name.baseOffset(), damage) || tiered.size() >= REPORTS_MAX) {
            return;
        }
        log.tier().find(name.baseOffset()).ifPresent(segment -> {
            String report =
                    "%s; %s, in the object %s".formatted(damage.finding(), name.describeLog(), segment.objectName());
            if (tiered.putIfAbsent(segment, report) == null) {
                log(report);
            }
        });
    }

    static void log(String report) {
        LOG.log(Level.ERROR, "Stored messages are damaged: {0}", report);
    }

    /** Returns one report for each segment with damaged messages that are still retained. */
    public List<String> reports() {
        tiered.keySet()
                .removeIf(segment -> shards.state()
                        .log(segment.partition())
                        .flatMap(log -> log.tier().find(segment.baseOffset()))
                        .isEmpty());
        Stream<String> local = shards.all().stream()
                .flatMap(shard -> shard.data().damagedSegments().all().stream())
                .filter(damaged -> !damaged.retainedRanges().isEmpty())
                .flatMap(damaged -> SegmentName.parse(damaged.file(), shards.state()::topic)
                        .map(name -> describe(name, damaged) + ": "
                                + damaged.outcome().orElse("a repair is under way"))
                        .stream());
        return Stream.concat(local, tiered.values().stream()).limit(REPORTS_MAX).toList();
    }

    /** Returns whether this node cannot read messages that another node may be able to read. */
    public boolean hasRepairableDamage() {
        return shards.all().stream()
                .flatMap(shard -> shard.data().damagedSegments().all().stream())
                .filter(DamagedSegment::mayHaveCopy)
                .anyMatch(damaged ->
                        SegmentName.parse(damaged.file(), shards.state()::topic).isPresent());
    }

    static String describe(SegmentName name, DamagedSegment damaged) {
        List<DamagedRange> ranges = damaged.retainedRanges();
        String listed =
                ranges.stream().limit(RANGES_MAX).map(DamagedRange::toString).collect(Collectors.joining(", "));
        String rest = ranges.size() > RANGES_MAX
                ? " and more before " + ranges.getLast().toExclusive()
                : "";
        return "%s; %s, offsets %s%s".formatted(damaged.finding(), name.describeLog(), listed, rest);
    }

    void countRepair() {
        repaired.increment();
    }

    /** Returns the number of segments that have been repaired since startup. */
    public long repaired() {
        return repaired.sum();
    }
}
