package io.mq.core.queue.lease;

import io.mq.core.backlog.BacklogSummary;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.util.concurrent.CompletableFuture;

/**
 * The download that a partition's next message needs. The {@link Dispatcher} waits for it before leasing, because a
 * lease that expires during a download would cost a delivery attempt.
 *
 * @param backlog the backlog at the time of the miss
 */
record AwaitedDownload(SegmentNotCachedException miss, BacklogSummary backlog, CompletableFuture<Void> nextAttempt) {

    /** Returns whether to keep waiting. After a change such as a seek, the next message may need no download. */
    boolean blocks(BacklogSummary now) {
        return !nextAttempt.isDone() && now.next() == backlog.next() && now.ready() == backlog.ready();
    }
}
