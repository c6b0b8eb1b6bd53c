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
import io.mq.core.memory.ReadPool;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.LogCursor;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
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
 * Reads single records wherever they are. The last small batches, and pieces of large ones, stay on the heap, since workers
 * ask for their records one by one.
 *
 * <p>Safe for use by the delivery threads; waits for the disk.
 */
final class StoredRecords {
    private static final int READ_BYTES = 32 << 10;
    private static final long KEPT_BYTES_MAX = 4 << 20;

    /** Of the objects that stand for one batch here. */
    private static final int BATCH_HEAP_BYTES = 256;

    private final StateView state;
    private final DeliveryContext context;
    private final DamagedRecords damaged;

    /** The batch that was used last; may be null. */
    private volatile Batch recent;

    /** Guarded by {@code this}, with all that follows. By their first records. */
    private final NavigableMap<Place, Batch> kept =
            new TreeMap<>(Comparator.comparing(Place::log).thenComparingLong(Place::offset));

    private final Deque<Place> oldestFirst = new ArrayDeque<>();
    private long keptBytes;

    /** @param bytes as {@link RecordCodec#weightOf} counts them */
    record Stored(Record record, int bytes, long appendedAt) {}

    /** @param records none where nobody can read them */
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
     * Empty where it is gone for good, or where nobody can read what its producer sent.
     *
     * @throws BrokerException where this node cannot read it, and another one or a later attempt may; see {@link
     *     DamagedRecords#requireDamage}
     */
    Optional<Stored> find(Place place) {
        // Looked up twice, so that the batch can be evicted while this task waits for memory.
        ReadPool.admit(remembered(place).map(Batch::uncompressedSize).orElse(0));
        Optional<Batch> batch = remembered(place).or(() -> read(place));
        return batch.filter(found -> !found.records.isEmpty()).flatMap(found -> decode(found, place));
    }

    /** The record of a queue's message, without what a dead letter says of it. */
    Optional<Record> content(Topic topic, Place place) {
        return find(place)
                .map(Stored::record)
                .map(record -> place.log().topicId() == topic.id() ? record : DeadLetter.contentOf(record));
    }

    /** What a message's consumer has said last. Once it is buried, only its dead letter has that. */
    String reasonOf(Item item) {
        return item.notes()
                .deadLetter()
                .filter(place -> item.status() == Status.BURIED)
                .flatMap(this::findUnlessDamaged)
                .map(stored -> DeadLetter.reasonOf(stored.record()))
                .orElse(item.notes().reason());
    }

    /** Whether a record was found damaged before, and still is. Reads the disk only for such a one. */
    boolean isDamaged(Place place) {
        if (damaged.find(place).isEmpty()) {
            return false;
        }
        try {
            var unused = find(place);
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

    private Optional<Stored> decode(Batch batch, Place place) {
        ByteBuffer bytes = batch.records.get((int) (place.offset() - batch.first.offset()));
        try {
            RecordCodec.requireReadable(bytes.duplicate());
            Record record = RecordCodec.decodeCompactly(Slices.detach(bytes, bytes.remaining()));
            return Optional.of(new Stored(record, bytes.remaining() + record.headerOverheadBytes(), batch.appendedAt));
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
            Batch batch = remember(topic, place.log(), readSound(log, place));
            damaged.remove(place);
            return Optional.of(batch);
        } catch (OffsetOutOfRangeException e) {
            // A log that makes way for another node's looks as if retention had emptied it.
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

    private LogSlice readSound(SegmentLog log, Place place) throws IOException, OffsetOutOfRangeException {
        try {
            return read(log, place, READ_BYTES);
        } catch (IOException e) {
            // The damage may lie after the wanted batch: a truncated file, or a batch that cannot be decrypted.
            return read(log, place, 1);
        }
    }

    private LogSlice read(SegmentLog log, Place place, int bytesMax) throws IOException, OffsetOutOfRangeException {
        LogSlice slice = context.batches().read(place.log(), log, new LogCursor(place.offset()), bytesMax);
        return context.opener().open(place.log(), log, slice, ByteBuffer::allocate);
    }

    private static BrokerException notHere() {
        return BrokerException.notLeading("this node does not have the message at the moment; ask again");
    }

    /** Answers the first batch. */
    private Batch remember(Topic topic, PartitionId log, LogSlice slice) {
        List<Batch> batches = new ArrayList<>();
        long restored = 0;
        for (RecordBatch batch : slice.batches()) {
            restored += batch.uncompressedSize();
            if (!batches.isEmpty() && restored > READ_BYTES) {
                break;
            }
            // The first one answers for the buffer that they all lie in.
            long heapBytes = batch.uncompressedSize()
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
        batches.forEach(this::keep);
        return batches.get(0);
    }

    private synchronized void keep(Batch batch) {
        if (kept.putIfAbsent(batch.first, batch) == null) {
            oldestFirst.add(batch.first);
            keptBytes += batch.heapBytes;
        }
        while (keptBytes > KEPT_BYTES_MAX && kept.size() > 1) {
            keptBytes -= kept.remove(oldestFirst.remove()).heapBytes;
        }
    }

    private Optional<Batch> remembered(Place place) {
        Batch last = recent;
        if (last != null && last.has(place)) {
            return Optional.of(last);
        }
        Optional<Batch> found = lookUp(place);
        recent = found.orElse(null);
        return found;
    }

    private synchronized Optional<Batch> lookUp(Place place) {
        return Optional.ofNullable(kept.floorEntry(place))
                .map(Map.Entry::getValue)
                .filter(batch -> batch.has(place));
    }
}
