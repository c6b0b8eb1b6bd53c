package io.mq.client.internal.transaction;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.mq.batch.Record;
import io.mq.client.MqException;
import io.mq.client.internal.support.DeduplicationId;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.RecordProtos;
import io.mq.client.internal.tracing.SendSpan;
import io.mq.client.internal.worker.Lease;
import io.mq.client.internal.worker.TransactedAcks;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionPublish;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The sends and acks of one transaction, within the limits of one request. Not thread-safe. */
final class TransactionBuffer {

    /** The server's limit for each of a request's lists. With deduplication ids, each message may have an entry. */
    private static final int ENTRIES_MAX = 1000;

    /** The server's limit for the messages of a request, and also for its acks. */
    private static final int MESSAGES_MAX = 10_000;

    /** The most that protobuf adds to a field: its tag and length. */
    private static final int FIELD_BYTES = 6;

    private final int bytesMax;

    private final List<TransactionPublish.Builder> publishes = new ArrayList<>();

    /** The entries that further messages may join, keyed by their encoded topic, partition and due time. */
    private final Map<ByteString, TransactionPublish.Builder> open = new HashMap<>();

    /** Every encoded combination of topic, partition and due time. */
    private final Set<ByteString> destinations = new HashSet<>();

    private final TransactedAcks acks = new TransactedAcks();
    private final List<SendSpan> spans = new ArrayList<>();
    private long bytes;
    private int messageCount;
    private int ackCount;
    private int ackEntries;

    TransactionBuffer(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Copies a message into the buffer.
     *
     * @param entry the topic, partition and due time
     * @param id null if the message has none
     * @param span null if tracing is off
     */
    void send(TransactionPublish entry, Record record, DeduplicationId id, SendSpan span) {
        ByteString destination = entry.toByteString();
        boolean isNew = !destinations.contains(destination);
        require(messageCount < MESSAGES_MAX, "messages", MESSAGES_MAX);
        require(
                !isNew || destinations.size() < ENTRIES_MAX,
                "combinations of topic, partition and due time",
                ENTRIES_MAX);
        int overhead = FIELD_BYTES + (isNew ? FIELD_BYTES + destination.size() : 0);
        if (id != null) {
            // The message needs its own entry, and so may the next one.
            overhead += 3 * FIELD_BYTES
                    + 2 * destination.size()
                    + ByteString.copyFromUtf8(id.text()).size();
        }
        io.mq.proto.Record message = RecordProtos.toProto(span == null ? record : span.addContextTo(record));
        if (span != null && bytes + overhead + message.getSerializedSize() > bytesMax) {
            span.contextDropped();
            message = RecordProtos.toProto(record);
        }
        reserve((long) overhead + message.getSerializedSize());
        destinations.add(destination);
        if (id == null) {
            open.computeIfAbsent(destination, any -> addEntry(entry)).addMessages(message);
        } else {
            addEntry(entry).setDeduplicationId(id.text()).addMessages(message);
            // A later message would overtake this one if it joined an earlier entry.
            open.values().removeIf(earlier -> earlier.getTopic().equals(entry.getTopic()));
        }
        messageCount++;
        if (span != null) {
            spans.add(span);
        }
    }

    private TransactionPublish.Builder addEntry(TransactionPublish entry) {
        TransactionPublish.Builder added = entry.toBuilder();
        publishes.add(added);
        return added;
    }

    void ack(Lease lease) {
        boolean isNew = acks.needsEntry(lease);
        require(ackCount < MESSAGES_MAX, "acks", MESSAGES_MAX);
        require(!isNew || ackEntries < ENTRIES_MAX, "workers and receivers", ENTRIES_MAX);
        reserve(acks.charsOf(lease) + FIELD_BYTES * (isNew ? 4L : 1L));
        acks.add(lease);
        ackCount++;
        ackEntries += isNew ? 1 : 0;
    }

    boolean tryReplaceLease(Lease lease) {
        return acks.tryReplace(lease);
    }

    private void reserve(long more) {
        if (bytes + more > bytesMax) {
            throw Errors.transactionTooLarge(
                    bytesMax + " bytes",
                    "send less, or raise both the client's transactionBytesMax and the server's mq.limits.message-bytes-max");
        }
        bytes += more;
    }

    private static void require(boolean fits, String unit, int limit) {
        if (!fits) {
            throw Errors.transactionTooLarge(limit + " " + unit, "split the work into smaller transactions");
        }
    }

    TransactRequest.Builder toRequest() {
        acks.takeOverPrefetched();
        TransactRequest.Builder request = TransactRequest.newBuilder().addAllAcks(acks.startCommit());
        publishes.forEach(request::addPublishes);
        return request;
    }

    /** Empties the buffer after a commit or prepare. */
    void transacted() {
        acks.transacted();
        spans.forEach(span -> span.stored(-1, -1));
        spans.clear();
        publishes.clear();
        open.clear();
        destinations.clear();
    }

    /** Empties the buffer, and has the acked messages redelivered. */
    void rolledBack(MqException why) {
        // ABORTED stands for a rollback, a timeout or a conflict, which the messages may have caused.
        if (DeduplicationId.isMemoryFull(why)
                || (why.code() != Code.ABORTED && TransactionCalls.isWorthRepeating(why))) {
            acks.serverRefused();
        } else {
            acks.rolledBack();
        }
        spans.forEach(span -> span.failed(why));
        spans.clear();
        publishes.clear();
        open.clear();
        destinations.clear();
    }
}
