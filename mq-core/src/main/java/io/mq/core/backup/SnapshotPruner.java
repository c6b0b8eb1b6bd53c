package io.mq.core.backup;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.objectstore.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Deletes old snapshots, and then the objects that nothing needs.
 *
 * <p>This is safe even on a node that has lost the leadership without noticing. A later snapshot can use only objects
 * of the last committed snapshot, objects with a higher snapshot number, and tiered segments that were still in use
 * when this epoch began. The pruner deletes none of these.
 */
public final class SnapshotPruner {

    /** Captures the number of the snapshot that uploaded an object. */
    private static final Pattern UPLOADED = Pattern.compile("(?:images|backup)/.*-([0-9]{1,18})-[0-9a-f]{8}");

    /** Captures the epoch of a staged manifest. */
    private static final Pattern STAGED = Pattern.compile(SnapshotRepository.STAGED + "([0-9]{1,18})");

    private SnapshotPruner() {}

    /**
     * Returns the deleted snapshots.
     *
     * @param keep how many of the newest snapshots to keep; at least 1
     * @param deadTiered the names of tiered segments that the cluster had stopped using before the epoch began
     */
    public static List<SnapshotId> prune(ObjectStore store, StoreEpoch epoch, int keep, Set<String> deadTiered, Progress progress) throws IOException {
        SnapshotRepository repository = new SnapshotRepository(store);
        List<SnapshotId> kept = epoch.snapshots().stream().limit(keep).toList();
        List<SnapshotId> expired = epoch.snapshots().stream().skip(keep).toList();
        Map<String, Long> unused = epoch.history().list(store, "");
        if (!expired.isEmpty()) {
            requireComplete(store, repository.read(kept.get(0)), unused);
        }
        for (SnapshotId id : kept) {
            repository.read(id).objects().forEach(object -> unused.remove(object.name()));
        }
        // Without the last manifest, it is unknown which objects a later snapshot reuses.
        long lastNumber = epoch.last().map(SnapshotId::number).orElse(0L);
        unused.keySet().removeIf(name -> !deadTiered.contains(name)
                && !hasNumberUpTo(UPLOADED, name, lastNumber)
                && !hasNumberUpTo(STAGED, name, epoch.epoch()));

        // Delete the manifests first, so that every listed snapshot is complete, even after a crash.
        Transfers.forEach(expired, repository::delete);
        unused.values().forEach(progress::expect);
        Transfers.forEach(unused.entrySet(), object -> {
            store.delete(epoch.history().key(object.getKey()));
            progress.advance(object.getValue());
        });
        return expired;
    }

    private static void requireComplete(ObjectStore store, Manifest newest, Map<String, Long> sizes) {
        List<String> problems = SnapshotVerifier.verifySizes(store, newest, sizes);
        if (!problems.isEmpty()) {
            throw BrokerException.of(
                    Reason.SNAPSHOT_FAILED,
                    "nothing was pruned, because the newest snapshot, %s, is incomplete: %s; run 'mq snapshot create' first"
                            .formatted(newest.id(), problems.get(0)));
        }
    }

    private static boolean hasNumberUpTo(Pattern pattern, String name, long max) {
        Matcher matcher = pattern.matcher(name);
        return matcher.matches() && Long.parseLong(matcher.group(1)) <= max;
    }
}
