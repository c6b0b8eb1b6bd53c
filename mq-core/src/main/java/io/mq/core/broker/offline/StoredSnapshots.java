package io.mq.core.broker.offline;

import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.backup.SnapshotVerifier;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoreConfig;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import io.mq.core.backup.Manifest;
import io.mq.core.objectstore.History;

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
            try (ObjectStore store = StoreConfig.from(context.configuration()).open(context.disk()).orElseThrow(() -> new StartupException(
                    StartupFailure.BAD_CONFIGURATION, "no store is given; set --store-url to the mq.store.url of the node that took the snapshots"))) {
                action.run(new StoredSnapshots(context, store));
                return 0;
            }
        };
    }

    /** Implements {@code mq snapshot list}. */
    public void list() throws IOException {
        SnapshotRepository.Listing listing = listing();
        context.out().printf(ROW, "snapshot", "time", "shards", "topics", "size", "added", "version");
        for (SnapshotSummary each : listing.snapshots()) {
            context.out().printf(ROW, each.id(), time(each), each.shards(), each.topics(), PrintedProgress.size(each.bytes()), PrintedProgress.size(each.addedBytes()), each.version());
        }
        listing.unreadable().forEach(problem -> context.progress().println("Warning: " + problem));
    }

    /** Implements {@code mq snapshot verify}. An empty id means the newest snapshot. */
    public void verify(String id, boolean isDeep) throws IOException {
        Manifest manifest = choose(id);
        requireIntact(manifest, isDeep);
        context.out().printf("Snapshot %s is complete: all objects have the right %s.%n", manifest.id(), isDeep ? "size and checksum" : "size; --deep also checks their content");
    }

    static Instant time(SnapshotSummary summary) {
        return summary.time().truncatedTo(ChronoUnit.SECONDS);
    }

    private SnapshotRepository.Listing listing() throws IOException {
        SnapshotRepository.Listing listing = new SnapshotRepository(store).list();
        if (listing.snapshots().isEmpty() && listing.unreadable().isEmpty()) {
            throw new StartupException(StartupFailure.BAD_CONFIGURATION, "%s has no snapshots; set --store-url to the mq.store.url of the node that took them".formatted(store.url()));
        }
        return listing;
    }

    /** Reads the manifest with the given id or, if the id is empty, the newest one. */
    Manifest choose(String id) throws IOException {
        SnapshotId chosen = id.isEmpty()
                ? newest()
                : SnapshotId.parse(id).orElseThrow(() -> chooseAnother(StartupFailure.BAD_CONFIGURATION, "'%s' is not a snapshot id, such as 3fa85f64c2d1-7".formatted(id)));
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
            throw chooseAnother(StartupFailure.CORRUPT_DATA, "the newest snapshot is unknown, because " + listing.unreadable().get(0));
        }
        SnapshotId newest = listing.snapshots().get(0).id();
        History history = newest.history();
        Map<Boolean, List<SnapshotSummary>> isInHistory = listing.snapshots().stream().collect(Collectors.partitioningBy(each -> each.id().history().equals(history)));
        Instant began = isInHistory.get(true).stream().map(SnapshotSummary::time).min(Comparator.naturalOrder()).orElseThrow();
        for (SnapshotSummary other : isInHistory.get(false)) {
            if (!other.time().isBefore(began)) {
                throw chooseAnother(StartupFailure.BAD_CONFIGURATION, "snapshots %s and %s are from different clusters that used this store during the same period".formatted(newest, other.id()));
            }
        }
        isInHistory.get(false).stream().findFirst().ifPresent(other -> context.progress().printf("Using %s. The store also has older snapshots of another history, up to %s.%n", newest, other.id()));
        return newest;
    }

    /** Prints the missing and damaged objects, and throws if there are any. */
    void requireIntact(Manifest manifest, boolean isDeep) throws IOException {
        List<String> problems = SnapshotVerifier.verify(store, manifest, isDeep, new PrintedProgress(context, "Verifying snapshot " + manifest.id()));
        problems.stream().limit(SHOWN_PROBLEMS_MAX).forEach(context.progress()::println);
        if (!problems.isEmpty()) {
            throw chooseAnother(StartupFailure.CORRUPT_DATA, "snapshot %s cannot be restored, because %d of its objects %s missing or damaged".formatted(manifest.id(), problems.size(), problems.size() == 1 ? "is" : "are"));
        }
        manifest.shards().stream()
                .flatMap(shard -> shard.segments().stream())
                .filter(Manifest.Segment::isDamaged)
                .forEach(segment -> context.progress().printf("Warning: %s was already damaged when the snapshot was taken, so some of its messages cannot be read. An older snapshot may have them.%n", segment.path()));
    }

    private StartupException chooseAnother(StartupFailure failure, String finding) {
        return new StartupException(failure, "%s; choose a snapshot from 'mq snapshot list --store-url %s', and name it with --snapshot".formatted(finding, store.url()));
    }
}
