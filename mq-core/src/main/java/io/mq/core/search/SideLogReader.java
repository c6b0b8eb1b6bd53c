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
import java.util.List;
import java.util.Optional;

/**
 * Reads single records from a topic's side logs for one request. It keeps only the last batch, because the messages of
 * a batch share a due time and are therefore read together. Not thread-safe.
 */
final class SideLogReader {

    private final StateView state;
    private final DeliveryContext context;
    private final Topic topic;

    /** The last batch, the log that holds it, and its records. Null before the first read. */
    private RecordBatch batch;

    private PartitionId batchLog;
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
            if (!isLoaded(place) && !tryLoad(place)) {
                return Optional.empty();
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

    private boolean isLoaded(Place place) {
        return place.log().equals(batchLog)
                && batch.baseOffset() <= place.offset()
                && place.offset() < batch.nextOffset();
    }

    private boolean tryLoad(Place place) {
        SegmentLog log = state.log(place.log())
                .filter(found -> place.offset() < found.end())
                .orElseThrow(SideLogReader::unavailable);
        try {
            LogSlice slice = context.batches().read(place.log(), log, new LogCursor(place.offset()), 1);
            batch = context.decryptor()
                    .decrypt(place.log(), log, slice, ByteBuffer::allocate)
                    .batches()
                    .get(0);
            batchLog = place.log();
            records = BatchRecords.of(topic, place.log().main(), batch);
            return true;
        } catch (OffsetOutOfRangeException e) {
            // If a snapshot from another node has replaced the log, the record may still exist.
            if (!state.log(place.log()).equals(Optional.of(log))) {
                throw unavailable();
            }
            return false;
        } catch (IOException e) {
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
