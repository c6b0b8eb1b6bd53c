package io.mq.core.search;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.DeliveryFilter;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.state.StateView;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * Executes one search request. It merges the partitions by time until it has enough results or reaches its cost limit.
 * Not thread-safe.
 */
final class Scan {
    /**
     * The maximum number of bytes that one request scans. This limit and {@link #TIME_MAX} keep a request from starving
     * other requests.
     */
    private static final long SCANNED_BYTES_MAX = 64 << 20;

    private static final Duration TIME_MAX = Duration.ofSeconds(2);

    /**
     * The maximum size of the results. It is small because converting them to JSON makes several copies on the heap.
     */
    private static final long FOUND_BYTES_MAX = 2 << 20;

    /** The maximum read-ahead across all partitions. */
    private static final int AHEAD_BYTES_MAX = 4 << 20;

    /** The maximum size of one read. Larger reads are not faster. */
    private static final int READ_BYTES_MAX = 128 << 10;

    private final StateView state;
    private final DeliveryContext context;
    private final Topic topic;
    private final Query query;
    private final CacheUse cache;
    private final MissingNames missing;
    private final List<Findings.Hit> hits = new ArrayList<>();
    private long scanned;
    private long scannedBytes;
    private long foundBytes;
    private long spentNanos;
    private boolean hasSkippedDeleted;
    private boolean isOvertakenByCompaction;

    /** The cache miss that has ended this scan, or null. */
    private SegmentNotCachedException miss;

    Scan(StateView state, DeliveryContext context, Topic topic, Query query, CacheUse cache) {
        this.state = state;
        this.context = context;
        this.topic = topic;
        this.query = query;
        this.cache = cache;
        this.missing = new MissingNames(query.criteria());
    }

    List<Findings.Hit> hits() {
        return hits;
    }

    long scanned() {
        return scanned;
    }

    Findings.Missing missing() {
        return scanned > 0 && hits.isEmpty() ? missing.result() : Findings.Missing.NONE;
    }

    Optional<String> warning() {
        if (isOvertakenByCompaction) {
            return Optional.of(
                    "the topic was compacted during the search, so keys that were updated meanwhile may be missing; search again");
        }
        return hasSkippedDeleted
                ? Optional.of(
                        "messages were deleted before they could be searched, for example by retention or a purge")
                : Optional.empty();
    }

    /** Returns a number that grows whenever newer messages of the searched partitions may replace older ones. */
    long compactionLimits() {
        return IntStream.range(0, topic.partitions())
                .filter(query::covers)
                .mapToLong(partition -> state.compactionLimit(topic.partition(partition)))
                .sum();
    }

    /** Throws the cache miss that has ended this scan, if any, so that the request is repeated after the download. */
    void rethrowMiss() {
        if (miss != null) {
            throw miss;
        }
    }

    boolean isOverBudget() {
        return miss != null || scannedBytes >= SCANNED_BYTES_MAX || spentNanos >= TIME_MAX.toNanos();
    }

    private boolean isFull() {
        return hits.size() >= query.messagesMax() || foundBytes >= FOUND_BYTES_MAX;
    }

    /**
     * Scans from the cursor until a limit is reached, and returns a cursor for the remainder. A new scan always
     * examines at least one batch, if there is any and it needs no download.
     */
    Cursor advance(Cursor cursor) {
        long beginNanos = context.nanoClock().getAsLong() - spentNanos;
        DeliveryFilter deliveryFilter =
                DeliveryFilter.of(state, topic, "", context.clock().millis());
        List<PartitionWalk> walks = IntStream.range(0, cursor.ranges().size())
                .mapToObj(partition -> walk(cursor, partition))
                .toList();
        PriorityQueue<PartitionWalk> turns = new PriorityQueue<>(
                Comparator.comparingLong(PartitionWalk::rank).thenComparing(PartitionWalk::partition));
        walks.stream().filter(PartitionWalk::tryRank).forEach(turns::add);
        boolean mergesSegments = cache.fits(
                walks.stream().flatMap(walk -> walk.evictedSegment().stream()).toList());
        while (!turns.isEmpty() && !isFull() && !isOverBudget()) {
            PartitionWalk walk = turns.remove();
            ReadResult<?> read = mergesSegments && walk.isRankedBySegment()
                    ? walk.confirmSegment()
                    : examineNextBatch(walk, deliveryFilter);
            if (read instanceof ReadResult.Downloading<?> downloading) {
                miss = downloading.miss();
                walk.evictedSegment().ifPresent(cache::recordMiss);
            } else if (read instanceof ReadResult.Damaged<?> damaged) {
                if (hits.isEmpty()) {
                    throw walk.unreadable(damaged);
                }
                // Return what was found. The next page starts at the damage and reports it.
                break;
            }
            if (walk.tryRank()) {
                turns.add(walk);
            }
            spentNanos = context.nanoClock().getAsLong() - beginNanos;
        }
        hasSkippedDeleted |= walks.stream().anyMatch(PartitionWalk::hasSkippedDeleted);
        isOvertakenByCompaction = compactionLimits() > cursor.compactionLimits();
        return new Cursor(
                topic.id(),
                cursor.direction(),
                walks.stream().map(PartitionWalk::rest).toList(),
                cursor.compactionLimits());
    }

    private PartitionWalk walk(Cursor cursor, int partition) {
        PartitionId id = topic.partition(partition);
        Range range = cursor.ranges().get(partition);
        return new PartitionWalk(
                id,
                state.requireLog(topic, id),
                context,
                cursor.direction(),
                query.covers(partition) ? range : new Range(range.to(), range.to()),
                Math.min(READ_BYTES_MAX, AHEAD_BYTES_MAX / cursor.ranges().size()));
    }

    private ReadResult<?> examineNextBatch(PartitionWalk walk, DeliveryFilter deliveryFilter) {
        ReadResult<RecordBatch> read = walk.takeBatch();
        if (read instanceof ReadResult.Found<RecordBatch> found) {
            examine(walk, found.value(), deliveryFilter);
        }
        return read;
    }

    private void examine(PartitionWalk walk, RecordBatch batch, DeliveryFilter deliveryFilter) {
        scannedBytes += Math.max(batch.sizeInBytes(), batch.uncompressedSize());
        BatchRecords records = BatchRecords.of(topic, walk.partition(), batch);
        while (!isFull()) {
            OptionalLong offset = walk.takeOffset(batch, records);
            if (offset.isEmpty()) {
                return;
            }
            Place place = new Place(walk.partition(), offset.getAsLong());
            scanned++;
            Optional<OffsetRecord> stored = records.find(place.offset());
            Optional<Record> record = stored.flatMap(records::decode);
            if (record.isEmpty()) {
                continue;
            }
            if (query.criteria()
                            .areMetBy(
                                    record.get(),
                                    batch.appendTimeMillis(),
                                    () -> MessageId.of(place.log(), place.offset()))
                    && deliveryFilter.admits(batch, stored.orElseThrow(), place.log(), 1)) {
                keep(place, batch, record.get());
            } else if (hits.isEmpty()) {
                missing.examine(record.get());
            }
        }
    }

    private void keep(Place place, RecordBatch batch, Record record) {
        Findings.Hit kept = new Findings.Hit(
                        place,
                        Instant.ofEpochMilli(batch.appendTimeMillis()),
                        record,
                        record.payload().remaining())
                .detached(query.payloadBytesMax());
        hits.add(kept);
        foundBytes += kept.record().heapBytes();
    }
}
