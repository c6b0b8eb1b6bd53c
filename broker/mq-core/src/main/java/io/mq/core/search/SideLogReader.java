package io.mq.core.search;

import io.mq.batch.RecordBatch;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.BatchRecords;
import io.mq.core.state.StateView;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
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
    private BatchRecords records;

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
        if (!tryAdvance(place) && !tryLoad(place)) {
            return Optional.empty();
        }
        RecordBatch batch = batches.element();
        if (records == null) {
            records = BatchRecords.of(topic, place.log().main(), batch);
        }
        return records.find(place.offset())
                .flatMap(records::decode)
                .map(record -> new Findings.Hit(
                        place,
                        Instant.ofEpochMilli(batch.appendTimeMillis()),
                        record,
                        record.payload().remaining()));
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

    private boolean tryLoad(Place place) {
        context.readers()
                .lookUp(state, place, READ_BYTES, SideLogReader::unavailable)
                .unlessDamaged()
                .ifPresent(slice -> batches.addAll(slice.batches()));
        batchLog = place.log();
        return tryAdvance(place);
    }

    private static BrokerException unavailable() {
        return BrokerException.notLeading("the scheduled messages are currently unavailable on this node; retry");
    }
}
