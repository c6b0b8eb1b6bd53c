package io.mq.cluster.ratis;

import java.io.IOException;

/**
 * Thrown when part of the Raft log is unreadable and cannot be discarded, because this replica may have acknowledged
 * it. The message gives the file, the position and the remedy.
 */
public final class DamagedLogException extends IOException {

    DamagedLogException(String message) {
        super(message);
    }
}
