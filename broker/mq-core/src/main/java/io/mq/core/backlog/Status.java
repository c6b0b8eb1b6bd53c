package io.mq.core.backlog;

import io.mq.core.message.DeliveryState;

/** The status of an unsettled or dead message in a queue. Stored by ordinal, so add new constants at the end. */
public enum Status {
    READY(DeliveryState.READY),
    LEASED(DeliveryState.LEASED),
    DELAYED(DeliveryState.DELAYED),
    BLOCKED(DeliveryState.BLOCKED),
    PARKED(DeliveryState.PARKED),
    /** Dead, but not yet copied to the dead-letter topic. */
    DEAD_LETTER_PENDING(DeliveryState.DEAD),
    DEAD_LETTERED(DeliveryState.DEAD),
    /**
     * Acknowledged by a prepared transaction. Until the decision, the message is never due, blocks its key, does not
     * count against its consumer's prefetch, and accepts no settlement.
     */
    PREPARED(DeliveryState.PREPARED);

    private final DeliveryState deliveryState;

    Status(DeliveryState deliveryState) {
        this.deliveryState = deliveryState;
    }

    public DeliveryState deliveryState() {
        return deliveryState;
    }

    public boolean isDead() {
        return deliveryState == DeliveryState.DEAD;
    }

    /** Returns whether a message keeps this status until an operator intervenes. */
    public boolean isParkedOrDead() {
        return this == PARKED || isDead();
    }

    /**
     * Returns whether the message may be edited. A dead message must be dead-lettered first, so that the dead letter
     * holds the original content.
     */
    public boolean isEditable() {
        return this == PARKED || this == DEAD_LETTERED;
    }
}
