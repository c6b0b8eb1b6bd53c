package io.mq.core.storage.cache;

import java.util.concurrent.CompletableFuture;

/**
 * Thrown instead of blocking when a read needs a tiered segment that is not in the local cache. The download has been
 * requested. This is not damage: the reader must keep its position, and repeat the read when {@link #ready} completes.
 */
public final class SegmentNotCachedException extends RuntimeException {

    private final CompletableFuture<Void> ready;

    public SegmentNotCachedException(CompletableFuture<Void> ready) {
        super("the segment is being downloaded from the object store", null, false, false);
        this.ready = ready;
    }

    /**
     * Returns a future that completes when the segment is cached, or fails with a retryable {@code STORE_UNAVAILABLE}
     * error. It may complete on a download thread, so callbacks must not block.
     */
    public CompletableFuture<Void> ready() {
        return ready;
    }
}
