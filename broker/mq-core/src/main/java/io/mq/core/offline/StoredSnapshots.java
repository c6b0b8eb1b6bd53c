package io.mq.core.offline;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.backup.SnapshotVerifier;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoreConfig;
import io.mq.core.objectstore.StoredObject;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Lists, chooses and verifies the snapshots in a store, without a node. Never writes to the store. */
public record StoredSnapshots(OfflineContext context, ObjectStore store) {

    /** More lines than this would hide the advice that follows them. */
    private static final int SHOWN_PROBLEMS_MAX = 50;

    private static final String ROW = "%-19s  %-20s  %6s  %6s  %10s  %10s  %s%n";

    /** An offline command that needs the store. */
    @FunctionalInterface
    public interface Action {
        void run(StoredSnapshots snapshots) throws IOException;
    }

    /** Returns a task that runs an action on the configured store. */
    public static OfflineContext.Task task(Action action) {
        return context -> {
            try (ObjectStore store = StoreConfig.from(context.configuration())
                    .open(context.disk())
                    .orElseThrow(
                            () -> new StartupException(
                                    StartupFailure.BAD_CONFIGURATION,
                                    "no store is given; set --store-url to the mq.store.url of the node that took the snapshots"))) {
                action.run(new StoredSnapshots(context, store));
                return 0;
            }
        };
    }

    /** Implements {@code mq snapshot list}. */
    public void list() throws IOException {
        SnapshotRepository.Listing listing = listing();
        print(context.out(), listing.snapshots());
        listing.unreadable().forEach(problem -> context.progress().println("Warning: " + problem));
    }

    private static void print(PrintStream out, Collection<SnapshotSummary> snapshots) {
        out.printf(ROW, "snapshot", "time", "shards", "topics", "size", "added", "version");
        for (SnapshotSummary each : snapshots) {
            out.printf(
                    ROW,
                    each.id(),
                    time(each),
                    each.shards(),
                    each.topics(),
                    PrintedProgress.size(each.bytes()),
                    PrintedProgress.size(each.addedBytes()),
                    each.version());
        }
    }

    /** Verifies the objects that a restore needs, and returns their manifest. An empty id means the newest snapshot. */
    public Manifest verify(String id, boolean isDeep) throws IOException {
        Manifest manifest = choose(id);
        requireIntact(manifest, isDeep);
        return manifest;
    }

    /** Implements {@code mq snapshot verify}, which also fails if a segment was already damaged when it was saved. */
    public void printVerification(String id, boolean isDeep) throws IOException {
        Manifest manifest = verify(id, isDeep);
        if (manifest.segments().anyMatch(Manifest.Segment::isDamaged)) {
            throw new StartupException(
                    StartupFailure.CORRUPT_DATA,
                    "snapshot %s cannot be restored in full, because it lacks messages; a restore recovers the others"
                            .formatted(manifest.id()));
        }
        context.out()
                .printf(
                        "Snapshot %s is complete: all objects have the right %s.%n",
                        manifest.id(), isDeep ? "size and checksum" : "size; --deep also checks their content");
    }

    static Instant time(SnapshotSummary summary) {
        return summary.time().truncatedTo(ChronoUnit.SECONDS);
    }

    private SnapshotRepository.Listing listing() throws IOException {
        SnapshotRepository.Listing listing = new SnapshotRepository(store).list();
        if (listing.snapshots().isEmpty() && listing.unreadable().isEmpty()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "%s has no snapshots; set --store-url to the mq.store.url of the node that took them"
                            .formatted(store.url()));
        }
        return listing;
    }

    /** Reads the manifest with the given id or, if the id is empty, the newest one. */
    Manifest choose(String id) throws IOException {
        SnapshotId chosen = id.isEmpty()
                ? newest()
                : SnapshotId.parse(id)
                        .orElseThrow(() -> chooseAnother(
                                StartupFailure.BAD_CONFIGURATION,
                                "'%s' is not a snapshot id, such as 3fa85f64c2d1-7".formatted(id)));
        try {
            return new SnapshotRepository(store).read(chosen);
        } catch (NoSuchObjectException e) {
            throw chooseAnother(StartupFailure.BAD_CONFIGURATION, "there is no snapshot " + chosen);
        } catch (CorruptObjectException e) {
            throw chooseAnother(StartupFailure.CORRUPT_DATA, e.getMessage());
        }
    }

    private SnapshotId newest() throws IOException {
        SnapshotRepository.Listing listing = listing();
        if (!listing.unreadable().isEmpty()) {
            throw chooseAnother(
                    StartupFailure.CORRUPT_DATA,
                    "the newest snapshot is unknown, because "
                            + listing.unreadable().get(0));
        }
        Map<History, SnapshotSummary> newest = new LinkedHashMap<>();
        listing.snapshots().forEach(each -> newest.putIfAbsent(each.id().history(), each));
        if (newest.size() > 1) {
            // Do not guess: the latest history may belong to a trial restore, or to a node that was started on an empty
            // disk after the disaster.
            print(context.progress(), newest.values());
            throw chooseAnother(
                    StartupFailure.BAD_CONFIGURATION,
                    "the store has snapshots of %d different clusters or restores, and the newest of each is shown above"
                            .formatted(newest.size()));
        }
        return listing.snapshots().get(0).id();
    }

    /** Prints the missing and damaged objects, and throws if there are any. */
    void requireIntact(Manifest manifest, boolean isDeep) throws IOException {
        int count = findDamage(manifest, isDeep).size();
        if (count > 0) {
            throw incomplete(
                    manifest, "%d of its objects %s missing or damaged".formatted(count, count == 1 ? "is" : "are"));
        }
    }

    StartupException incomplete(Manifest manifest, String cause) {
        return chooseAnother(
                StartupFailure.CORRUPT_DATA,
                "snapshot %s can be restored only in part (with --allow-loss), because %s"
                        .formatted(manifest.id(), cause));
    }

    /** Prints and returns the missing and damaged objects. */
    Set<StoredObject> findDamage(Manifest manifest, boolean isDeep) throws IOException {
        Map<StoredObject, String> problems = SnapshotVerifier.verify(
                store, manifest, isDeep, new PrintedProgress(context, "Verifying snapshot " + manifest.id()));
        problems.values().stream().limit(SHOWN_PROBLEMS_MAX).forEach(context.progress()::println);
        manifest.segments()
                .filter(Manifest.Segment::isDamaged)
                .forEach(segment -> context.progress()
                        .printf(
                                "Warning: %s was already damaged when the snapshot was taken, so some of its messages cannot be read. An older snapshot may have them.%n",
                                segment.path()));
        return problems.keySet();
    }

    private StartupException chooseAnother(StartupFailure failure, String finding) {
        return new StartupException(
                failure,
                "%s; choose a snapshot from 'mq snapshot list --store-url %s', and name it with --snapshot"
                        .formatted(finding, store.url()));
    }
}
