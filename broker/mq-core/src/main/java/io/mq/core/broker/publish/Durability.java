package io.mq.core.broker.publish;

/** The kind of failure that an acknowledged message survives. The constants are ordered from weakest to strongest. */
public enum Durability {
    /** The message survives a crash or kill of the broker process. */
    WRITTEN,

    /** The message survives a power failure. */
    FSYNCED,

    /** The message survives the loss of a minority of the cluster's nodes, including their disks. */
    REPLICATED
}
