package io.mq.client;

import java.time.Instant;

/** One delivery of a message to a {@link QueueWorker}. Safe for use by any thread. */
public final class LeasedMessage extends MessageContent {

    private final io.mq.proto.Message proto;
    private volatile boolean leaseLost;

    LeasedMessage(io.mq.proto.Message proto) {
        super(proto);
        this.proto = proto;
    }

    public String topic() {
        return proto.getTopic();
    }

    public int partition() {
        return proto.getPartition();
    }

    public long offset() {
        return proto.getOffset();
    }

    public MessagePlace place() {
        return new MessagePlace(partition(), offset());
    }

    /** When the message joined its topic. */
    public Instant timestamp() {
        return Times.of(proto.getTimestamp());
    }

    /** From 1 on. A delivery that was released does not count. */
    public int attempt() {
        return proto.getDeliveryAttempt();
    }

    /** Whether the server has refused to renew the lease. Long work may stop then: it cannot be acknowledged. */
    public boolean isLeaseLost() {
        return leaseLost;
    }

    void loseLease() {
        leaseLost = true;
    }

    String token() {
        return proto.getToken();
    }

    @Override
    public String toString() {
        return new TopicPartition(topic(), partition()) + "@" + offset();
    }
}
