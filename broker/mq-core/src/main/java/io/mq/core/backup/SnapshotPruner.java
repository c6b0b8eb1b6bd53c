package io.mq.core.backup;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
     * Prunes the store, and returns the ids of the deleted snapshots.
     *
     * @param keep how many of the newest snapshots to keep; at least 1
     * @param deadTiered the names of tiered segments that the cluster had stopped using before the epoch began
     * @param damaged the objects in which a verification has found damage
     */
    public static List<SnapshotId> prune(
            ObjectStore store,
            StoreEpoch epoch,
            int keep,
            Set<String> deadTiered,
            Set<StoredObject> damaged,
            Progress progress)
            throws IOException {
        SnapshotRepository repository = new SnapshotRepository(store);
        List<SnapshotId> kept =
                new ArrayList<>(epoch.snapshots().stream().limit(keep).toList());
        List<SnapshotId> expired =
                new ArrayList<>(epoch.snapshots().stream().skip(keep).toList());
        Map<String, Long> unused = epoch.history().list(store, "");
        if (!expired.isEmpty()) {
            Set<StoredObject> lost = lostTiered(store, repository.read(kept.get(0)), unused, damaged);
            kept.addAll(withLastCopies(repository, epoch.snapshots(), lost));
            expired.removeAll(kept);
        }
        for (SnapshotId id : kept) {
            repository.read(id).objects().forEach(object -> unused.remove(object.name()));
        }
        // Without the last manifest, it is unknown which objects a later snapshot reuses.
        long lastNumber = epoch.last().map(SnapshotId::number).orElse(0L);
        unused.keySet()
                .removeIf(name -> !deadTiered.contains(name)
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

    /**
     * Returns the snapshot's unusable tiered segments. Throws on any other damage, which a new snapshot would repair.
     */
    private static Set<StoredObject> lostTiered(
            ObjectStore store, Manifest newest, Map<String, Long> sizes, Set<StoredObject> damaged) {
        Set<StoredObject> lost =
                new HashSet<>(SnapshotVerifier.verifySizes(store, newest, sizes).keySet());
        newest.objects().filter(damaged::contains).forEach(lost::add);
        if (newest.tiered().filter(lost::contains).count() < lost.size()) {
            throw BrokerException.of(
                    Reason.SNAPSHOT_FAILED,
                    "nothing was pruned, because the newest snapshot, %s, has missing or damaged objects; run 'mq snapshot create' first"
                            .formatted(newest.id()));
        }
        return lost;
    }

    /** Returns, for each lost tiered segment, the newest snapshot that saved the segment before it was tiered. */
    private static List<SnapshotId> withLastCopies(
            SnapshotRepository repository, List<SnapshotId> newestFirst, Set<StoredObject> lost) throws IOException {
        Set<String> wanted = lost.stream().map(SnapshotPruner::place).collect(Collectors.toCollection(HashSet::new));
        List<SnapshotId> found = new ArrayList<>();
        for (SnapshotId id : newestFirst) {
            if (!wanted.isEmpty()
                    && wanted.removeAll(repository
                            .read(id)
                            .segments()
                            .map(segment -> place(segment.parts().get(0)))
                            .collect(Collectors.toSet()))) {
                found.add(id);
            }
        }
        return found;
    }

    /** Returns the topic id, log and first offset from the name of a part or a tiered segment. */
    private static String place(StoredObject object) {
        return object.name().replaceFirst("\\w+/(.*/)0*(\\d+)-.*", "$1$2");
    }

    private static boolean hasNumberUpTo(Pattern pattern, String name, long max) {
        Matcher matcher = pattern.matcher(name);
        return matcher.matches() && Long.parseLong(matcher.group(1)) <= max;
    }
}
