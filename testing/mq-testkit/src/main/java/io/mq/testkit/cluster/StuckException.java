package io.mq.testkit.cluster;

/** Thrown if a cluster does not recover after all faults are repaired. The message describes the state of the nodes. */
public final class StuckException extends Exception {

    private static final long serialVersionUID = 1;

    public StuckException(String message) {
        super(message);
    }
}
