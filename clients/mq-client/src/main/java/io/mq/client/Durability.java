package io.mq.client;

/** The failures that a stored message survives. The levels are listed from weakest to strongest. */
public enum Durability {
    /** The message survives a crash or kill of the server process. */
    WRITTEN,
    /** The message survives a power failure. */
    FSYNCED,
    /** The message survives the loss of a minority of the cluster's nodes, including their disks. */
    REPLICATED
}
