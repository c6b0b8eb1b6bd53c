package io.mq.core.broker.tier;

import io.mq.core.broker.shard.Shards;
import io.mq.core.message.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.NoSuchObjectException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;

/**
 * Chooses the local copies that this node's next checkpoint deletes: those older than their topic's local retention,
 * and the oldest of the others if the disk runs low. Only one thread at a time may use it.
 */
final class SegmentEvictor {

    private final Shards shards;
    private final TierStore store;
    private final TierAudit audit;
    private final LongSupplier missingDiskBytes;
    private final InstantSource clock;

    private record Candidate(TieredLog log, TieredSegment segment) {}

    /** @param missingDiskBytes how much more disk space should be free; negative if there is enough */
    SegmentEvictor(
            Shards shards, TierStore store, TierAudit audit, LongSupplier missingDiskBytes, InstantSource clock) {
        this.shards = shards;
        this.store = store;
        this.audit = audit;
        this.missingDiskBytes = missingDiskBytes;
        this.clock = clock;
    }

    void evictDue() throws IOException {
        PriorityQueue<Candidate> oldestFirst =
                new PriorityQueue<>(Comparator.comparingLong(candidate -> candidate.segment.maxTimeMillis()));
        long missingBytes = Math.max(0, missingDiskBytes.getAsLong());
        for (TieredLog log : TieredLog.all(shards)) {
            missingBytes -= log.tier().pendingEvictionBytes();
            addNext(log, oldestFirst);
        }
        IOException unseen = null;
        while (!oldestFirst.isEmpty() && store.hasHistory()) {
            Candidate next = oldestFirst.remove();
            Duration age = Duration.ofMillis(clock.millis() - next.segment.maxTimeMillis());
            if (missingBytes <= 0 && age.compareTo(next.log.localRetention()) < 0) {
                continue;
            }
            try {
                evict(next);
                missingBytes -= next.segment.bytes();
                addNext(next.log, oldestFirst);
            } catch (NoSuchObjectException | CorruptObjectException e) {
                unseen = e;
            }
        }
        if (unseen != null) {
            throw new IOException(unseen.getMessage() + "; " + TierAudit.MISSING_ADVICE, unseen);
        }
    }

    private static void addNext(TieredLog log, Collection<Candidate> candidates) {
        log.tier().nextToEvict().ifPresent(segment -> candidates.add(new Candidate(log, segment)));
    }

    private void evict(Candidate candidate) throws IOException {
        // The leader may have uploaded to a directory that has the same path on every node, but is not shared.
        audit.requireUsable(candidate.segment);
        candidate.log.tier().evict(candidate.segment);
        candidate.log.shard().data().checkpointer().requestCheckpoint();
    }
}
