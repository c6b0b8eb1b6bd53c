package io.mq.core.storage.segment;

import java.io.IOException;

/** A segment was deleted or replaced while it was in use. Nothing is damaged, and the caller may start again. */
public final class SegmentGoneException extends IOException {

    public SegmentGoneException(LogSegment segment) {
        super(segment.file() + " has been deleted or replaced");
    }
}
