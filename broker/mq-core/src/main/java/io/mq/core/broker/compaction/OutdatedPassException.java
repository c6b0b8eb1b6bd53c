package io.mq.core.broker.compaction;

import java.io.IOException;

/** Ends a pass whose segments something else has changed, such as retention or a repair. The next pass starts afresh. */
final class OutdatedPassException extends IOException {

    private static final long serialVersionUID = 1;

    OutdatedPassException() {
        super("its segments change during every pass; raise mq.storage.compaction-bytes-per-second");
    }
}
