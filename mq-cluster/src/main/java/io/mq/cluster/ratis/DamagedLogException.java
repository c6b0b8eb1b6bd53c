package io.mq.cluster.ratis;

import java.io.IOException;

/**
 * Thrown when Raft log data that this replica may have acknowledged is unreadable. The message gives the file, the
 * position and the remedy.
 */
public final class DamagedLogException extends IOException {

    DamagedLogException(String message) {
        super(message);
    }
}
