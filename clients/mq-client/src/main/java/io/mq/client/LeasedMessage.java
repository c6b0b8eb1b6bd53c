package io.mq.client;

import com.google.protobuf.Timestamp;
import io.mq.client.internal.support.Arguments;
import io.mq.client.internal.support.Times;
import io.mq.client.internal.worker.Lease;
import io.mq.proto.SharedFields;
import java.time.Instant;

/** A message that is leased to a {@link QueueWorker} or {@link QueueReceiver} for one delivery attempt. Thread-safe. */
public final class LeasedMessage extends MessageContent {

    private final io.mq.proto.Message proto;

    /** The fields that {@link #proto} omits, or null if it is complete. */
    private final SharedFields shared;

    private final Timestamp timestamp;
    private final Lease lease;
    private volatile boolean leaseLost;

    /**
     * Wraps a message received from the server.
     *
     * @hidden for internal use only
     */
    public LeasedMessage(io.mq.proto.Message proto) {
        this(proto, null, proto.getTimestamp(), null);
    }

    /**
     * Wraps a message together with the internal state of its lease.
     *
     * @hidden for internal use only
     */
    public LeasedMessage(io.mq.proto.Message proto, SharedFields shared, Timestamp timestamp, Object lease) {
        super(proto);
        this.proto = proto;
        this.shared = shared;
        this.timestamp = timestamp;
        this.lease = (Lease) lease;
    }

    Lease lease() {
        Arguments.require(lease != null, "the message did not come from a worker or receiver");
        return lease;
    }

    @Override
    public String messageId() {
        return shared == null ? super.messageId() : shared.getMessageIdPrefix() + offset();
    }

    public String topic() {
        return shared == null ? proto.getTopic() : shared.getTopic();
    }

    public int partition() {
        return proto.getPartition();
    }

    public long offset() {
        return proto.getOffset();
    }

    /** Returns the message's partition and offset, in the form that {@link QueueAdmin} accepts. */
    public MessagePlace place() {
        return new MessagePlace(partition(), offset());
    }

    /** Returns the time at which the message was appended to its topic. */
    public Instant timestamp() {
        return Times.of(timestamp);
    }

    /**
     * Returns the number of this delivery attempt, starting at 1. A delivery does not count as an attempt if the worker
     * released the message.
     */
    public int attempt() {
        return proto.getDeliveryAttempt();
    }

    /**
     * Returns whether the worker has lost the lease, for example because the server refused to renew it. A long-running
     * listener can check this and stop early, because the message can no longer be acknowledged.
     */
    public boolean isLeaseLost() {
        return leaseLost;
    }

    /**
     * Marks the lease as lost.
     *
     * @hidden for internal use only
     */
    public void loseLease() {
        leaseLost = true;
    }

    /**
     * Makes this exception the failure reason if a receiver redelivers the message, for example after a rollback.
     *
     * @hidden for internal use only
     */
    public void recordFailure(Throwable failure) {
        lease().recordFailure(failure);
    }

    @Override
    public String toString() {
        return new TopicPartition(topic(), partition()) + "@" + offset();
    }
}
