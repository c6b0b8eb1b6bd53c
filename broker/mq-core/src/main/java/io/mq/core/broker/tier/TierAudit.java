package io.mq.core.broker.tier;

import io.mq.core.broker.shard.Shards;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.task.Action;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Knows the tiered objects that this node could not read or find. An object stays suspect until it has been read in
 * full, or has expired. Its local copy is kept in the meantime. Thread-safe.
 */
public final class TierAudit {

    private static final String ADVICE =
            "check that mq.store.url names the same store on every node, and that nothing else changes it. If the objects are gone for good, trim their partitions past them, which also deletes all earlier messages";

    private final Shards shards;
    private final TierStore store;
    private final StoreWriters writers;
    private final Map<TieredSegment, Finding> suspects = new ConcurrentHashMap<>();
    private volatile Consumer<StoredObject> soundListener = object -> {};

    /** Whether the store has shown that it is the one to which the objects were uploaded. */
    private volatile boolean isRightStore;

    /** The value of {@link StoreWriters#replacements} when the store last had all objects. */
    private volatile long clearedReplacements;

    /** The value of {@link StoreWriters#replacements} at the last check that allows uploads, or -1 before the first. */
    private volatile long checkedReplacements = -1;

    /** @param isLost whether the object is known to be missing or corrupt, as opposed to unreachable */
    private record Finding(String cause, boolean isLost) {}

    enum Condition {
        SOUND,
        MISSING,
        CORRUPT
    }

    TierAudit(Shards shards, TierStore store, StoreWriters writers) {
        this.shards = shards;
        this.store = store;
        this.writers = writers;
    }

    /** Sets the listener for objects that have been read in full without damage. */
    public void onSound(Consumer<StoredObject> listener) {
        soundListener = listener;
    }

    /** Checks a store that this node has not checked yet. After an upload, a wrong store would look like the right one with some objects lost. */
    void checkBeforeUpload() throws IOException {
        writers.readMarkers();
        long replacements = writers.replacements();
        if (checkedReplacements == replacements) {
            return;
        }
        // The full check needs every shard. A store that already has a known object looks the same after an upload.
        if (!shards.availability().avoided().isEmpty() && hasKnownObject()) {
            checkedReplacements = replacements;
        } else {
            checkListing();
        }
    }

    private Set<TieredSegment> knownSegments() {
        Set<TieredSegment> known = new HashSet<>();
        shards.state().logs().forEach(log -> known.addAll(log.tier().segments()));
        return known;
    }

    private boolean hasKnownObject() throws IOException {
        Set<TieredSegment> unlisted = knownSegments();
        int known = unlisted.size();
        store.list(unlisted::remove);
        return unlisted.size() < known;
    }

    /** Compares the store's listing with the state. */
    synchronized void checkListing() throws IOException {
        // An outdated state lists objects that the leader has deleted, which would look like the wrong store.
        shards.caughtUp().join();
        boolean isIncomplete = writers.readMarkers().contains(StoreWriters.INCOMPLETE);
        long replacements = writers.replacements();
        // Only a segment that is in the state both before and after the listing must appear in it.
        Set<TieredSegment> missing = knownSegments();
        missing.removeIf(segment -> segment.isSkipped() && findTier(segment).isEmpty());
        int expected = missing.size();
        if (expected > 0) {
            store.list(missing::remove);
        }
        if (missing.isEmpty()) {
            isRightStore |= expected > 0;
            clearedReplacements = replacements;
        } else if (mayBeReplaced() || (missing.size() == expected && expected > 1)) {
            isRightStore = false;
        } else if (missing.size() < expected && !isIncomplete) {
            isRightStore = true;
        }
        for (TieredSegment segment : missing) {
            if (!isLost(segment)) {
                failed(segment, store.notListed(segment));
            }
        }
        // Repairs and new uploads soon put objects into a wrong store too, so remember that it had none.
        if (isIncomplete ? missing.isEmpty() : !isRightStore && !missing.isEmpty()) {
            writers.setIncomplete(!isIncomplete);
        }
        checkedReplacements = replacements;
    }

    private boolean isTrusted() {
        return isRightStore && !mayBeReplaced();
    }

    private boolean mayBeReplaced() {
        return writers.replacements() != clearedReplacements;
    }

    void download(TieredSegment segment, SegmentCache.Target target) throws IOException {
        read(segment, () -> store.download(segment, target));
    }

    /** Reads a whole object. Returns false if it is missing or corrupt, and throws if the store fails. */
    boolean tryVerify(TieredSegment segment) throws IOException {
        return verify(segment) == Condition.SOUND;
    }

    /** Reads a whole object, and throws if the store fails. */
    Condition verify(TieredSegment segment) throws IOException {
        try {
            read(segment, () -> store.verify(segment));
            return Condition.SOUND;
        } catch (NoSuchObjectException e) {
            return Condition.MISSING;
        } catch (CorruptObjectException e) {
            return Condition.CORRUPT;
        }
    }

    private void read(TieredSegment segment, Action read) throws IOException {
        try {
            read.run();
        } catch (ObjectStoreException e) {
            if (e instanceof CorruptObjectException) {
                isRightStore = true;
            }
            failed(segment, e);
            throw e;
        }
        suspects.remove(segment);
        withdrawLoss(segment);
        soundListener.accept(TierObjects.of(segment));
    }

    void failed(TieredSegment segment, IOException cause) {
        boolean isLost = cause instanceof NoSuchObjectException || cause instanceof CorruptObjectException;
        add(segment, new Finding(cause.getMessage(), isLost || isLost(segment)));
    }

    /** Reports an object that is missing or corrupt. Ignores all but tiered segments. */
    public void reportLost(StoredObject object, String cause) {
        TieredSegment.parse(object.name(), object.bytes()).ifPresent(segment -> add(segment, new Finding(cause, true)));
    }

    private void add(TieredSegment segment, Finding finding) {
        suspects.put(segment, finding);
        findTier(segment).ifPresent(tier -> tier.cancelEviction(segment));
    }

    /** Lets readers stop waiting for the objects that no copy could repair, unless this may be the wrong store. */
    void beyondRepair(List<TieredSegment> segments) throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        writers.readMarkers();
        boolean isTrusted = isTrusted();
        for (TieredSegment segment : segments) {
            findTier(segment).ifPresent(tier -> tier.setLost(segment, isTrusted && isLost(segment)));
        }
    }

    void withdrawLoss(TieredSegment segment) {
        findTier(segment).ifPresent(tier -> tier.setLost(segment, false));
    }

    /** Returns empty if the segment has expired or its topic is deleted. */
    Optional<LogTier> findTier(TieredSegment segment) {
        return shards.state()
                .log(segment.partition())
                .map(SegmentLog::tier)
                .filter(tier -> tier.find(segment.endOffset() - 1).isPresent());
    }

    boolean isSuspect(TieredSegment segment) {
        return suspects.containsKey(segment);
    }

    private boolean isLost(TieredSegment segment) {
        Finding finding = suspects.get(segment);
        return finding != null && finding.isLost;
    }

    List<TieredSegment> suspects() {
        suspects.keySet().removeIf(segment -> findTier(segment).isEmpty());
        return List.copyOf(suspects.keySet());
    }

    /** Returns the objects that are known to be missing or corrupt. */
    public List<StoredObject> lost() {
        return suspects().stream().filter(this::isLost).map(TierObjects::of).toList();
    }

    int lostCount() {
        return (int) suspects().stream().filter(this::isLost).count();
    }

    /** Throws while any object is suspect. Does not block. */
    void requireNoSuspects() throws IOException {
        int lost = lostCount();
        Optional<String> cause = suspects.values().stream()
                .max(Comparator.comparing(Finding::isLost))
                .map(Finding::cause);
        if (cause.isPresent()) {
            String doubt = isTrusted() ? "" : "; queues wait for them, because this may be the wrong store";
            throw new IOException(
                    lost == 0
                            ? cause.get()
                            : "%d objects are missing or damaged, and have not been repaired from another copy: %s%s; %s"
                                    .formatted(lost, cause.get(), doubt, ADVICE));
        }
    }
}
