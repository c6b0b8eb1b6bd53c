package io.mq.core.search;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.delivery.BatchRecords;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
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
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads records from a topic's side logs for one request. Fastest in order of offset. Not thread-safe. */
final class SideLogReader {

    /** Large enough that small batches share an index lookup, and small enough to waste little on a single record. */
    private static final int READ_BYTES = 32 << 10;

    private final StateView state;
    private final DeliveryContext context;
    private final Topic topic;

    /** The rest of the last read, beginning with the current batch. */
    private final Deque<RecordBatch> batches = new ArrayDeque<>();

    private PartitionId batchLog;

    /** The records of the current batch, or null if it has not been split yet. */
    private List<ByteBuffer> records;

    SideLogReader(StateView state, DeliveryContext context, Topic topic) {
        this.state = state;
        this.context = context;
        this.topic = topic;
    }

    /**
     * Returns a record that shares its batch's memory, or empty if the record is deleted, damaged or malformed.
     *
     * @throws BrokerException {@link Reason#NOT_LEADER} if the record is not readable on this node yet
     */
    Optional<Findings.Hit> find(Place place) {
        try {
            if (!tryAdvance(place) && !tryLoad(place, READ_BYTES)) {
                return Optional.empty();
            }
            RecordBatch batch = batches.element();
            if (records == null) {
                records = BatchRecords.of(topic, place.log().main(), batch);
            }
            if (records.isEmpty()) {
                return Optional.empty();
            }
            ByteBuffer encoded = records.get((int) (place.offset() - batch.baseOffset()));
            RecordCodec.requireReadable(encoded.duplicate());
            Record record = RecordCodec.decodeCompactly(encoded);
            return Optional.of(new Findings.Hit(
                    place,
                    Instant.ofEpochMilli(batch.appendTimeMillis()),
                    record,
                    record.payload().remaining()));
        } catch (InvalidBatchException e) {
            return Optional.empty();
        }
    }

    private boolean tryAdvance(Place place) {
        while (!batches.isEmpty() && !holds(batches.element(), place)) {
            batches.remove();
            records = null;
        }
        return !batches.isEmpty();
    }

    private boolean holds(RecordBatch batch, Place place) {
        return place.log().equals(batchLog)
                && batch.baseOffset() <= place.offset()
                && place.offset() < batch.nextOffset();
    }

    private boolean tryLoad(Place place, int bytesMax) {
        SegmentLog log = state.log(place.log())
                .filter(found -> place.offset() < found.end())
                .orElseThrow(SideLogReader::unavailable);
        try {
            LogSlice slice = context.batches().read(place.log(), log, new LogCursor(place.offset()), bytesMax);
            batches.addAll(context.decryptor()
                    .decrypt(place.log(), log, slice, ByteBuffer::allocate)
                    .batches());
            batchLog = place.log();
            return tryAdvance(place);
        } catch (OffsetOutOfRangeException e) {
            // If a snapshot from another node has replaced the log, the record may still exist.
            if (!state.log(place.log()).equals(Optional.of(log))) {
                throw unavailable();
            }
            return false;
        } catch (IOException e) {
            if (bytesMax > 1) {
                // The damage may be in a later batch.
                return tryLoad(place, 1);
            }
            BrokerException failure = context.unreadable(e);
            if (failure.reason() != Reason.CORRUPT_DATA) {
                throw failure;
            }
            return false;
        }
    }

    private static BrokerException unavailable() {
        return BrokerException.notLeading("the scheduled messages are currently unavailable on this node; retry");
    }
}
