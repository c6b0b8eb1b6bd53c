package io.mq.core.task;

import java.io.IOException;

/** A piece of work that may block on I/O. */
@FunctionalInterface
public interface Action {
    void run() throws IOException;
}
