package io.mq.bench.neighbours;

import java.io.Closeable;

/**
 * A misbehaving client with its own connections. It connects and prepares when it is created, and misbehaves from
 * {@link #begin} until it is closed.
 */
interface BadNeighbour extends Closeable {

    /** Starts misbehaving. Must be called only once. */
    void begin();

    /** Returns how often the client has misbehaved so far, for example the number of malformed frames sent. */
    long acts();

    @Override
    void close();
}
