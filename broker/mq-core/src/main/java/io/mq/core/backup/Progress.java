package io.mq.core.backup;

import java.io.IOException;

/** Observes a long operation on the store, and can slow it down or abort it. Called by several threads. */
public interface Progress {

    Progress NONE = new Progress() {};

    /** Adds to the number of bytes that the operation expects to process. */
    default void expect(long bytes) {}

    /** Reports processed bytes. May block to limit the rate, or throw to abort the operation. */
    default void advance(long bytes) throws IOException {}

    /** Reports damage that does not stop the operation. */
    default void problem(String text) {}
}
