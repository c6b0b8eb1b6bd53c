package io.mq.core.broker.tier;

import io.mq.core.message.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentCache;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Checks that this node can read its tiered segments. It compares them with the store's listing after startup and once
 * a day. It also retries the last failed download, so that the failure is reported until its cause is fixed, even if
 * the reader has gone.
 *
 * <p>Only one thread at a time may call each of the two checks.
 */
final class TierAudit {

    static final String MISSING_ADVICE =
            "check that mq.store.url names the same store on every node, and that nothing else deletes from it";

    private static final Duration INTERVAL = Duration.ofDays(1);

    /** The shorter interval while objects are missing or corrupt, so that an operator soon sees if a repair worked. */
    private static final Duration REPAIR_INTERVAL = Duration.ofMinutes(1);

    private final StateView state;
    private final TierStore store;
    private final InstantSource clock;
    private final AtomicReference<FailedDownload> failedDownload = new AtomicReference<>();
    private boolean isFailureReported;
    private Instant comparedAt = Instant.EPOCH;
    private String missingExample = "";
    private volatile Set<TieredSegment> missingObjects = Set.of();

    private record FailedDownload(TieredSegment segment, ObjectStoreException cause, Instant time) {}

    TierAudit(StateView state, TierStore store, InstantSource clock) {
        this.state = state;
        this.store = store;
        this.clock = clock;
    }

    /** Compares the listing with the state if that is due, and throws if the last comparison found differences. */
    void checkListing() throws IOException {
        if (store.hasHistory() && hasPassed(missingObjects.isEmpty() ? INTERVAL : REPAIR_INTERVAL, comparedAt)) {
            compare();
        }
        if (!missingObjects.isEmpty()) {
            throw new IOException("%d objects are missing or have the wrong size, such as %s; %s"
                    .formatted(missingObjects.size(), missingExample, MISSING_ADVICE));
        }
    }

    private void compare() throws IOException {
        // Only a segment that is in the state both before and after the listing must appear in it.
        Set<TieredSegment> missing = new HashSet<>();
        state.logs().forEach(log -> missing.addAll(log.tier().segments()));
        if (!missing.isEmpty()) {
            Instant start = clock.instant();
            store.list(missing::remove);
            comparedAt = start;
        }
        missing.removeIf(segment -> !isRetained(segment));
        missingExample =
                missing.isEmpty() ? "" : store.location(missing.iterator().next());
        missingObjects = new HashSet<>(missing);
    }

    /**
     * Throws unless a segment's object can replace its local copy. An object that has failed the last comparison is
     * verified in full, because it may be truncated, or an operator may still be putting it back. Thread-safe.
     */
    void requireUsable(TieredSegment segment) throws IOException {
        if (missingObjects.contains(segment)) {
            store.download(segment, (bytes, position) -> {});
        } else {
            store.requirePresent(segment);
        }
    }

    /** Downloads a segment, and remembers a failure for {@link #checkDownloads}. Thread-safe. */
    void download(TieredSegment segment, SegmentCache.Target target) throws IOException {
        try {
            store.download(segment, target);
            failedDownload.updateAndGet(failed -> failed == null || failed.segment.equals(segment) ? null : failed);
        } catch (ObjectStoreException e) {
            failedDownload.set(new FailedDownload(segment, e, clock.instant()));
            throw e;
        }
    }

    /** Throws while the segment of the last failed download is still needed and still unreadable. */
    void checkDownloads() throws IOException {
        FailedDownload failed = failedDownload.get();
        if (failed == null || !isRetained(failed.segment)) {
            isFailureReported = false;
            return;
        }
        if (!isFailureReported) {
            // Report before retrying, which takes a long time if the store hangs.
            isFailureReported = true;
            throw failed.cause;
        }
        if (failed.cause instanceof CorruptObjectException && !hasPassed(REPAIR_INTERVAL, failed.time)) {
            // Retry a corrupt object less often, because each attempt downloads all of it.
            throw failed.cause;
        }
        download(failed.segment, (bytes, position) -> {});
        isFailureReported = false;
    }

    private boolean hasPassed(Duration interval, Instant since) {
        return Duration.between(since, clock.instant()).abs().compareTo(interval) >= 0;
    }

    private boolean isRetained(TieredSegment segment) {
        return state.log(segment.partition())
                .flatMap(log -> log.tier().find(segment.baseOffset()))
                .isPresent();
    }

    int missingObjects() {
        return missingObjects.size();
    }
}
