package io.mq.core.search;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.delivery.BatchRecords;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.DeliveryFilter;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentNotCachedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
            try {
                if (mergesSegments && walk.isRankedBySegment()) {
                    walk.confirmSegment();
                } else {
                    walk.takeBatch().ifPresent(batch -> examine(walk, batch, deliveryFilter));
                }
            } catch (SegmentNotCachedException e) {
                miss = e;
                walk.evictedSegment().ifPresent(cache::recordMiss);
            } catch (IOException e) {
                throw context.unreadable(e);
            }
            if (walk.tryRank()) {
                turns.add(walk);
            }
            spentNanos = context.nanoClock().getAsLong() - beginNanos;
        }
        return new Cursor(
                topic.id(),
                cursor.direction(),
                walks.stream().map(PartitionWalk::rest).toList());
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

    private void examine(PartitionWalk walk, RecordBatch batch, DeliveryFilter deliveryFilter) {
        scannedBytes += Math.max(batch.sizeInBytes(), batch.uncompressedSize());
        List<ByteBuffer> records = BatchRecords.of(topic, walk.partition(), batch);
        while (walk.isWithin(batch) && !isFull()) {
            long offset = walk.takeOffset();
            scanned++;
            if (!records.isEmpty()) {
                examine(
                        new Place(walk.partition(), offset),
                        batch,
                        records.get((int) (offset - batch.baseOffset())),
                        deliveryFilter);
            }
        }
    }

    private void examine(Place place, RecordBatch batch, ByteBuffer encoded, DeliveryFilter deliveryFilter) {
        try {
            RecordCodec.requireReadable(encoded.duplicate());
            Record record = RecordCodec.decodeCompactly(encoded);
            if (query.criteria()
                            .areMetBy(record, batch.appendTimeMillis(), () -> MessageId.of(place.log(), place.offset()))
                    && deliveryFilter.admits(batch, encoded, place.log(), place.offset(), 1)) {
                keep(place, batch, record);
            } else if (hits.isEmpty()) {
                missing.examine(record);
            }
        } catch (InvalidBatchException e) {
            BatchRecords.unreadable(topic, place.log(), place.offset(), place.offset(), e);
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
