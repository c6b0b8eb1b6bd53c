package io.mq.core.queue;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.Slices;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.delivery.BatchRecords;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.BrokerException;
import io.mq.core.filter.Filter;
import io.mq.core.memory.ReadPool;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.LogCursor;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentNotCachedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads single records from any log. Recently read small batches and pieces of large batches are cached, because
 * workers request records one at a time.
 *
 * <p>Safe for concurrent use by the delivery threads. Its methods may block on disk reads.
 */
final class StoredRecords {
    private static final int READ_BYTES = 32 << 10;
    private static final long CACHED_BYTES_MAX = 4 << 20;

    /** The heap overhead of one cached batch. */
    private static final int BATCH_HEAP_BYTES = 256;

    private final StateView state;
    private final DeliveryContext context;
    private final DamagedRecords damaged;

    /** The most recently used batch, or null. */
    private volatile Batch recent;

    /**
     * The cached batches, keyed by the location of their first record. This field and the next two are guarded by
     * {@code this}.
     */
    private final NavigableMap<Place, Batch> cachedBatches =
            new TreeMap<>(Comparator.comparing(Place::log).thenComparingLong(Place::offset));

    private final Deque<Place> oldestFirst = new ArrayDeque<>();
    private long cachedBytes;

    /** @param bytes the record's size as computed by {@link RecordCodec#weightOf} */
    record Stored(Record record, int bytes, long appendedAt) {
        /** Tests the message at {@code place} for its first delivery attempt. */
        boolean matches(Filter filter, Place place) {
            return filter.isAll()
                    || filter.matches(record, appendedAt, 1, () -> MessageId.of(place.log(), place.offset()));
        }
    }

    /** @param records the encoded records; empty if the producer's data is malformed */
    private record Batch(
            Place first, int count, int uncompressedSize, long appendedAt, List<ByteBuffer> records, long heapBytes) {
        boolean has(Place place) {
            return first.log().equals(place.log())
                    && first.offset() <= place.offset()
                    && place.offset() < first.offset() + count;
        }
    }

    StoredRecords(StateView state, DeliveryContext context) {
        this.state = state;
        this.context = context;
        this.damaged = new DamagedRecords(context.nanoClock());
    }

    DamagedRecords damaged() {
        return damaged;
    }

    /**
     * Reads a record. Returns empty if the record has been deleted or the producer's data is malformed.
     *
     * @throws BrokerException if this node cannot read the record now, although another node or a retry might; see
     *     {@link DamagedRecords#requireDamage}
     * @throws SegmentNotCachedException if the record must be downloaded from tiered storage first
     */
    Optional<Stored> find(Place place) {
        return find(place, true);
    }

    /** Like {@link #find}, but does not copy the record. The result keeps its whole batch in memory. */
    Optional<Stored> peek(Place place) {
        return find(place, false);
    }

    private Optional<Stored> find(Place place, boolean isDetached) {
        Batch batch = findCached(place);
        if (batch != null && batch.uncompressedSize > ReadPool.LARGE_BYTES) {
            // ReadPool.admit may block until memory is free. Let the GC free the batch during the wait.
            int size = batch.uncompressedSize;
            batch = null;
            ReadPool.admit(size);
            batch = findCached(place);
        }
        if (batch == null) {
            batch = read(place).orElse(null);
        }
        return batch == null || batch.records.isEmpty() ? Optional.empty() : decode(batch, place, isDetached);
    }

    /** Throws {@link SegmentNotCachedException} if a record must be downloaded. Reads only tiered records. */
    void requireDownloaded(Place place) {
        if (state.log(place.log())
                .flatMap(log -> log.tier().find(place.offset()))
                .isEmpty()) {
            return;
        }
        try {
            var unused = find(place);
        } catch (BrokerException e) {
            // The read that delivers the record handles this error.
        }
    }

    /** Reads the record of a queued message. If the record is a dead letter, the dead-letter headers are removed. */
    Optional<Record> content(Topic topic, Place place) {
        Optional<Record> record = find(place).map(Stored::record);
        return place.log().topicId() == topic.id() ? record : record.map(DeadLetter::contentOf);
    }

    /** Returns the last failure reason that a consumer gave. After dead-lettering, only the dead letter stores it. */
    String reasonOf(Item item) {
        return item.attributes()
                .deadLetter()
                .filter(place -> item.status() == Status.DEAD_LETTERED)
                .flatMap(this::findUnlessDamaged)
                .map(stored -> DeadLetter.reasonOf(stored.record()))
                .orElse(item.attributes().reason());
    }

    /**
     * Returns whether an earlier read found the record damaged and the record is still unreadable. Does not read the
     * disk for a record without known damage.
     */
    boolean isDamaged(Place place) {
        if (damaged.find(place).isEmpty()) {
            return false;
        }
        try {
            var unused = find(place);
            return false;
        } catch (SegmentNotCachedException miss) {
            // The damaged local copy has been evicted, and the tiered one was verified.
            return false;
        } catch (BrokerException e) {
            return damaged.findRecent(place).isPresent();
        }
    }

    private Optional<Stored> findUnlessDamaged(Place place) {
        try {
            return find(place);
        } catch (BrokerException e) {
            DamagedRecords.requireDamage(e);
            return Optional.empty();
        }
    }

    private Optional<Stored> decode(Batch batch, Place place, boolean isDetached) {
        ByteBuffer slice = batch.records.get((int) (place.offset() - batch.first.offset()));
        int size = slice.remaining();
        ByteBuffer bytes = isDetached ? Slices.detach(slice, size) : slice;
        try {
            Record record = RecordCodec.readCompactly(bytes);
            if (!record.headers().isEmpty()) {
                // Decoding has checked everything except that the headers are valid UTF-8.
                RecordCodec.requireReadable(bytes.rewind());
            }
            return Optional.of(new Stored(record, size + record.headerOverheadBytes(), batch.appendedAt));
        } catch (InvalidBatchException e) {
            state.topic(place.log().topicId())
                    .ifPresent(topic ->
                            BatchRecords.unreadable(topic, place.log().main(), place.offset(), place.offset(), e));
            return Optional.empty();
        }
    }

    private Optional<Batch> read(Place place) {
        Topic topic = state.topic(place.log().topicId()).orElseThrow(StoredRecords::notHere);
        SegmentLog log = state.log(place.log())
                .filter(found -> place.offset() < found.end())
                .orElseThrow(StoredRecords::notHere);
        Optional<DamagedRecords.Range> known = damaged.findRecent(place);
        if (known.isPresent() && place.offset() >= log.start()) {
            throw known.get().failure();
        }
        try {
            Batch batch = cacheBatches(topic, place.log(), readAvoidingDamage(log, place));
            damaged.remove(place);
            return Optional.of(batch);
        } catch (OffsetOutOfRangeException e) {
            // An offset out of range normally means that retention has deleted the record. But if a snapshot from
            // another node is replacing the log, the record may still exist, so make the caller retry.
            if (!state.log(place.log()).equals(Optional.of(log))) {
                throw notHere();
            }
            return Optional.empty();
        } catch (IOException e) {
            BrokerException failure = context.unreadable(e);
            DamagedRecords.requireDamage(failure);
            long appendedAt = log.findAppendTime(place.offset()).orElseGet(log::maxTimeMillis);
            damaged.add(place, log.endOfDamage(place.offset()), appendedAt, failure);
            throw failure;
        }
    }

    private LogSlice readAvoidingDamage(SegmentLog log, Place place) throws IOException, OffsetOutOfRangeException {
        try {
            return read(log, place, READ_BYTES);
        } catch (IOException e) {
            // Retry with only the wanted batch. The failed read may have covered several batches, and the damage (a
            // truncated file or an undecryptable batch) may be in a later one.
            return read(log, place, 1);
        }
    }

    private LogSlice read(SegmentLog log, Place place, int bytesMax) throws IOException, OffsetOutOfRangeException {
        LogSlice slice = context.batches().read(place.log(), log, new LogCursor(place.offset()), bytesMax);
        return context.decryptor().decrypt(place.log(), log, slice, ByteBuffer::allocate);
    }

    private static BrokerException notHere() {
        return BrokerException.notLeading("the message is currently unavailable on this node; retry");
    }

    /**
     * Caches the batches of a slice, up to {@code READ_BYTES} of decompressed data. Returns the first batch, which is
     * always cached.
     */
    private Batch cacheBatches(Topic topic, PartitionId log, LogSlice slice) {
        List<Batch> batches = new ArrayList<>();
        long decompressedBytes = 0;
        for (RecordBatch batch : slice.batches()) {
            decompressedBytes += batch.uncompressedSize();
            if (!batches.isEmpty() && decompressedBytes > READ_BYTES) {
                break;
            }
            // All these batches share one read buffer. Count its size towards the first batch.
            long heapBytes = (long) batch.uncompressedSize()
                    + batch.uncompressedSize() / 16
                    + BATCH_HEAP_BYTES
                    + (batches.isEmpty() ? Math.min(READ_BYTES, slice.sizeInBytes()) : 0);
            batches.add(new Batch(
                    new Place(log, batch.baseOffset()),
                    batch.count(),
                    batch.uncompressedSize(),
                    batch.appendTimeMillis(),
                    BatchRecords.of(topic, log.main(), batch),
                    heapBytes));
        }
        batches.forEach(this::addToCache);
        return batches.get(0);
    }

    private synchronized void addToCache(Batch batch) {
        if (cachedBatches.putIfAbsent(batch.first, batch) == null) {
            oldestFirst.add(batch.first);
            cachedBytes += batch.heapBytes;
        }
        while (cachedBytes > CACHED_BYTES_MAX && cachedBatches.size() > 1) {
            cachedBytes -= cachedBatches.remove(oldestFirst.remove()).heapBytes;
        }
    }

    /** Returns the cached batch that contains a record, or null. */
    private Batch findCached(Place place) {
        Batch batch = recent;
        if (batch == null || !batch.has(place)) {
            batch = lookUp(place).orElse(null);
            recent = batch;
        }
        return batch;
    }

    private synchronized Optional<Batch> lookUp(Place place) {
        return Optional.ofNullable(cachedBatches.floorEntry(place))
                .map(Map.Entry::getValue)
                .filter(batch -> batch.has(place));
    }
}
