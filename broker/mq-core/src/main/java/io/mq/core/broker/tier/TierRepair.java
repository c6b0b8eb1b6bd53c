package io.mq.core.broker.tier;

import io.mq.core.backup.Progress;
import io.mq.core.backup.SavedCopy;
import io.mq.core.backup.Transfers;
import io.mq.core.broker.encryption.LogEncryption;
import io.mq.core.broker.repair.SegmentCopy;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.Shards;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.storage.segment.DecryptedInput;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Uploads missing and corrupt tiered objects again, from a replica's copy or from a snapshot's. Every node does this
 * without coordination, because an upload succeeds only with the checksum that is in the object's name. If no
 * copy matches that checksum, the node keeps the sound batches of the inexact copies in a local segment.
 *
 * <p>Suppose that the object with offsets 0 to 99 is corrupt at 10 to 19. The node tries its own copy, then those of
 * the other replicas, then those in snapshots. If the only copy is a replica's that is damaged at 50 to 59, neither has
 * the right checksum: both are inexact. Together they still have every batch, so the local segment is complete.
 *
 * <p>Thread-safe, but only one thread may call {@link #repairDue}. All methods block on the store.
 */
public final class TierRepair {

    private static final Logger LOG = System.getLogger(TierRepair.class.getName());
    private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(1);

    /** An operator who has put an object back should soon see the result. */
    private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(1);

    private final Shards shards;
    private final TierStore store;
    private final TierAudit audit;
    private final StoreWriters writers;
    private final Tiering.Config config;
    private final BrokerPlatform platform;

    /** The suspects that wait for the next retry. */
    private final Set<TieredSegment> attempted = new HashSet<>();

    /** The suspects whose local copy has been reported for not matching the object. */
    private final Set<TieredSegment> mismatched = ConcurrentHashMap.newKeySet();

    private volatile SegmentCopy.Replicas replicas = (shard, log, baseOffset) -> List.of();

    private long retryDelayNanos;
    private long retryNanos;

    TierRepair(
            Shards shards,
            TierStore store,
            TierAudit audit,
            StoreWriters writers,
            Tiering.Config config,
            BrokerPlatform platform) {
        this.shards = shards;
        this.store = store;
        this.audit = audit;
        this.writers = writers;
        this.config = config;
        this.platform = platform;
    }

    /** Also uses the other nodes' copies. Those nodes do not read the object, so they do not notice its corruption. */
    public void useReplicas(SegmentCopy.Replicas others) {
        replicas = others;
    }

    /** Repairs new suspects at once, and retries the others with a backoff. */
    void repairDue(Progress progress) throws IOException {
        List<TieredSegment> suspects = audit.suspects();
        mismatched.removeIf(segment -> !audit.isSuspect(segment));
        boolean isRetry = attempted.isEmpty() || platform.nanoClock().getAsLong() - retryNanos >= 0;
        if (isRetry || suspects.isEmpty()) {
            attempted.clear();
        }
        try {
            repair(stillNeeded(suspects.stream().filter(attempted::add).toList()), progress);
        } finally {
            if (isRetry) {
                long doubled = Math.max(RETRY_DELAY_MIN.toNanos(), 2 * retryDelayNanos);
                retryDelayNanos = suspects.isEmpty() ? 0 : Math.min(RETRY_DELAY_MAX.toNanos(), doubled);
                retryNanos = platform.nanoClock().getAsLong() + retryDelayNanos;
            }
        }
    }

    /**
     * Catches up first. If the leader has expired offsets 0 to 99 and deleted their object, a lagging replica would
     * take the object for lost and upload it again.
     */
    private List<TieredSegment> stillNeeded(List<TieredSegment> segments) {
        if (!segments.isEmpty()) {
            shards.caughtUp().join();
        }
        return segments.stream()
                .filter(segment -> audit.findTier(segment).isPresent())
                .toList();
    }

    /**
     * Repeats the search before a queue drops messages as lost. For a message at offset 7, the object with 0 to 99 no
     * longer counts as lost unless this search fails too, since an operator may have put it back.
     *
     * @param thread the thread that calls {@link #repairDue}
     */
    CompletableFuture<Void> searchAgain(Collection<Place> records, Executor thread) {
        List<TieredSegment> segments = records.stream()
                .flatMap(place ->
                        shards
                                .state()
                                .log(place.log())
                                .flatMap(log -> log.tier().find(place.offset()))
                                .stream())
                .distinct()
                .toList();
        segments.forEach(audit::withdrawLoss);
        return segments.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> retryNow(segments), thread);
    }

    private void retryNow(List<TieredSegment> segments) {
        // A retry that was already running may have reported the loss again.
        segments.forEach(audit::withdrawLoss);
        try {
            audit.checkListing();
            repair(segments, Progress.NONE);
        } catch (IOException e) {
            segments.forEach(segment -> audit.failed(segment, e));
        }
    }

    /**
     * Repairs the objects to which a snapshot will refer, and returns those that remain lost.
     *
     * @param isFull whether to verify the content of every object that has a local copy
     */
    public Set<TieredSegment> prepareSnapshot(Collection<TieredSegment> segments, boolean isFull, Progress progress)
            throws IOException {
        Set<TieredSegment> doubtful = new LinkedHashSet<>(segments);
        if (!doubtful.isEmpty()) {
            store.list(doubtful::remove);
        }
        segments.stream()
                .filter(segment -> audit.isSuspect(segment)
                        || (isFull
                                && findCopy(segment)
                                        .or(() -> findCached(segment))
                                        .isPresent()))
                .forEach(doubtful::add);
        doubtful.forEach(segment -> progress.expect(segment.bytes()));
        return repair(doubtful, progress);
    }

    private Set<TieredSegment> repair(Collection<TieredSegment> segments, Progress progress) throws IOException {
        Map<StoredObject, TieredSegment> lost = new ConcurrentHashMap<>();
        Set<TieredSegment> postponed = ConcurrentHashMap.newKeySet();
        Set<TieredSegment> inexact = ConcurrentHashMap.newKeySet();
        Transfers.forEach(segments, segment -> {
            boolean isTransferred = true;
            try {
                TierAudit.Condition condition = audit.verify(segment);
                if (condition == TierAudit.Condition.CORRUPT) {
                    inexact.add(segment);
                }
                if (condition != TierAudit.Condition.SOUND) {
                    lost.put(TierObjects.of(segment), segment);
                    isTransferred = tryUploadLocalCopy(segment) || tryUploadFromReplicas(segment, postponed, inexact);
                    if (isTransferred) {
                        lost.remove(TierObjects.of(segment));
                    }
                }
            } catch (IOException e) {
                audit.failed(segment, e);
            }
            // A lost object must not use up a snapshot's transfer rate.
            progress.expect(isTransferred ? 0 : -segment.bytes());
            progress.advance(isTransferred ? segment.bytes() : 0);
        });
        for (SavedCopy copy : lost.isEmpty() ? List.<SavedCopy>of() : store.findSavedCopies(lost.values())) {
            TieredSegment segment = lost.get(copy.tiered());
            try {
                if (segment != null && tryUpload(segment, copy, copy.keys().get(0))) {
                    lost.remove(copy.tiered());
                } else if (segment != null) {
                    inexact.add(segment);
                }
            } catch (ObjectStoreException e) {
                audit.failed(segment, e);
                postponed.add(segment);
            }
            progress.advance(0);
        }
        // If the only copy of offsets 0 to 99 may be on a replica that is down, the segment is postponed. Declaring it
        // beyond repair would let queues drop messages that come back with that replica.
        List<TieredSegment> left = lost.values().stream()
                .filter(segment -> !postponed.contains(segment))
                .sorted(Comparator.comparing(TieredSegment::objectName))
                .toList();
        rebuildLocally(left.stream().filter(inexact::contains).toList());
        audit.beyondRepair(left);
        return new HashSet<>(lost.values());
    }

    /** Rebuilds as many segments as fit on the disk without stopping the publishers. */
    private synchronized void rebuildLocally(List<TieredSegment> segments) throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        long spareBytes = platform.disk().usableBytes(config.cacheDirectory().getParent()) - config.freeBytesMin();
        for (TieredSegment segment : segments) {
            Optional<SegmentLog> log = shards.state().log(segment.partition());
            // A segment that has a file counts too, because its repair may not have written it yet. With 100 MiB to
            // spare, a 64 MiB segment whose file is still empty leaves no room for a second one.
            spareBytes -= segment.bytes();
            if (log.isPresent() && spareBytes >= 0 && !segment.isSkipped() && isEvicted(segment)) {
                LOG.log(Level.WARNING, "Collecting the sound batches of {0} in a local segment", segment.objectName());
                log.get().damage().rebuildEvicted(segment);
            }
        }
    }

    private boolean isEvicted(TieredSegment segment) {
        return audit.findTier(segment).isPresent() && findCopy(segment).isEmpty();
    }

    private Optional<Path> findCached(TieredSegment segment) {
        return audit.findTier(segment).flatMap(tier -> tier.findCached(segment));
    }

    private Optional<Path> findCopy(TieredSegment segment) {
        return audit.findTier(segment).flatMap(tier -> tier.findCopy(segment));
    }

    private boolean tryUploadLocalCopy(TieredSegment segment) throws IOException {
        Optional<Path> cached = findCached(segment);
        Optional<Path> local = findCopy(segment);
        if ((cached.isEmpty() && local.isEmpty()) || !isShared()) {
            return false;
        }
        for (Path path : Stream.concat(cached.stream(), local.stream()).toList()) {
            if (tryUploadFile(segment, path)) {
                return true;
            }
        }
        if (local.isPresent() && mismatched.add(segment)) {
            // If the local copy is damaged at offsets 50 to 59 and the object at 10 to 19, this report has the copy
            // repaired from the object. A later retry can then upload it.
            IOException cause = new IOException("it does not match the checksum of " + segment.objectName());
            shards.state()
                    .log(segment.partition())
                    .ifPresent(log -> log.damage().report(segment.baseOffset(), cause));
        }
        return false;
    }

    private boolean tryUploadFile(TieredSegment segment, Path path) throws IOException {
        try (DiskFile file = platform.disk().open(path)) {
            // A copy that was encrypted after the upload is larger than its object.
            boolean needsDecryption = !segment.isEncrypted() && file.size() > segment.bytes();
            return tryUpload(
                    segment,
                    () -> needsDecryption
                            ? new DecryptedInput(path, file, encryptionOf(segment.partition()))
                            : new DiskFileInput(file, 0, segment.bytes()),
                    path.toString());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private BatchEncryption encryptionOf(PartitionId log) throws IOException {
        Topic topic = shards.state().topic(log.topicId()).orElseThrow(() -> new IOException("the topic is deleted"));
        return new LogEncryption(
                config.keyring(), shards.of(topic, log.partition()).state().keys(), log);
    }

    /**
     * Returns whether this node sees the leader's store. If a follower has not mounted the store's directory, every
     * object seems to be missing. Uploading them into the empty mount point would hide that mistake.
     */
    private boolean isShared() throws IOException {
        return shards.catalog().leadership().isLeading() || writers.hasLeaderMarker();
    }

    /**
     * @param postponed receives the segment if a replica may have a copy that cannot be used now
     * @param inexact receives the segment if a replica has a damaged copy, or one that it encrypted after the upload
     */
    private boolean tryUploadFromReplicas(
            TieredSegment segment, Set<TieredSegment> postponed, Set<TieredSegment> inexact) throws IOException {
        PartitionId log = segment.partition();
        Optional<Topic> topic = shards.state().topic(log.topicId());
        // A local copy serves the reads, and is itself repaired from the replicas.
        if (topic.isEmpty() || segment.isSkipped() || findCopy(segment).isPresent()) {
            return false;
        }
        for (SegmentCopy copy : replicas.copies(topic.get().shardOf(log.partition()), log, segment.baseOffset())) {
            try {
                if (!TierObjects.of(segment).matches(copy.content())) {
                    if (!copy.isEmpty()) {
                        inexact.add(segment);
                    }
                    continue;
                }
                if (isShared() && tryUpload(segment, copy.content(), copy.place())) {
                    return true;
                }
            } catch (IOException e) {
                reportFailedUpload(segment, copy.place(), e);
            }
            postponed.add(segment);
        }
        return false;
    }

    /** Returns false if the source is unusable, and throws if the store fails. */
    private boolean tryUpload(TieredSegment segment, ObjectStore.Content content, String source)
            throws ObjectStoreException {
        if (segment.isSkipped()) {
            // It has no checksum. If its file was lost, an empty copy would pass for its object.
            return false;
        }
        try {
            audit.checkBeforeUpload();
            store.upload(segment, content);
            LOG.log(Level.WARNING, "Uploaded the lost object {0} again from {1}", segment.objectName(), source);
            return audit.tryVerify(segment);
        } catch (IOException e) {
            if (e instanceof ObjectStoreException failure && !(e instanceof NoSuchObjectException)) {
                throw failure;
            }
            reportFailedUpload(segment, source, e);
            return false;
        }
    }

    private void reportFailedUpload(TieredSegment segment, String source, IOException failure) {
        String cause = "uploading %s from %s failed: %s".formatted(segment.objectName(), source, failure.getMessage());
        audit.reportLost(TierObjects.of(segment), cause);
    }
}
