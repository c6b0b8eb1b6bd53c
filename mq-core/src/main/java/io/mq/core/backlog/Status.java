package io.mq.core.backlog;

import io.mq.core.message.DeliveryState;

/** Where a message stands that its queue is not done with. Stored by position: a new constant comes last. */
public enum Status {
    READY(DeliveryState.READY),
    LEASED(DeliveryState.LEASED),
    DELAYED(DeliveryState.DELAYED),
    BLOCKED(DeliveryState.BLOCKED),
    PARKED(DeliveryState.PARKED),
    /** Dead, and not among the dead letters yet. */
    UNBURIED(DeliveryState.DEAD),
    BURIED(DeliveryState.DEAD);

    private final DeliveryState shown;

    Status(DeliveryState shown) {
        this.shown = shown;
    }

    public DeliveryState shown() {
        return shown;
    }

    boolean isDead() {
        return shown == DeliveryState.DEAD;
    }

    /** Whether it stays so until somebody steps in. */
    public boolean isSetAside() {
        return this == PARKED || isDead();
    }

    /** Not before it is buried: the dead letter is to have the original. */
    public boolean isEditable() {
        return this == PARKED || this == BURIED;
    }
}
