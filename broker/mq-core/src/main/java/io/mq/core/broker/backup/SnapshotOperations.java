package io.mq.core.broker.backup;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.Progress;
import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotPruner;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.backup.SnapshotUploader;
import io.mq.core.backup.SnapshotVerifier;
import io.mq.core.backup.StoreEpoch;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.tier.TierObjects;
import io.mq.core.checkpoint.PinnedCheckpoint;
import io.mq.core.command.BeginStoreEpochCommand;
import io.mq.core.command.CommitSnapshotCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.state.StoreState;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The steps of creating, verifying and pruning snapshots. All methods block; only one may run at a time. */
final class SnapshotOperations {

    private static final Logger LOG = System.getLogger(SnapshotOperations.class.getName());

    /** The timeout of each attempt at a cut. It grows, so that an overloaded cluster can succeed too. */
    private static final List<Duration> CUT_TIMEOUTS =
            Stream.of(1, 1, 2, 4).map(Duration::ofSeconds).toList();

    private final ObjectStore store;
    private final SnapshotRepository repository;
    private final Shards shards;
    private final ConsistentCut cut;
    private final BrokerPlatform platform;
    private final String version;
    private final KnownDamage damage = new KnownDamage();

    SnapshotOperations(ObjectStore store, Shards shards, ConsistentCut cut, BrokerPlatform platform, String version) {
        this.store = store;
        this.repository = new SnapshotRepository(store);
        this.shards = shards;
        this.cut = cut;
        this.platform = platform;
        this.version = version;
    }

    /** Begins an epoch, and publishes the last committed snapshot if a crash or a store failure has prevented that. */
    StoreEpoch beginEpoch() throws IOException {
        StoreState state = shards.catalog().state().store();
        long epoch = shards.catalog()
                .journal()
                .submit(new BeginStoreEpochCommand(
                        History.random(platform.random()).id()))
                .join();
        History history = new History(state.historyId());
        Optional<CommitSnapshotCommand> last = state.lastSnapshot();
        long lastNumber = last.map(CommitSnapshotCommand::number).orElse(0L);
        if (last.isPresent()) {
            try {
                repository.publish(
                        new SnapshotId(history, lastNumber), last.get().epoch());
            } catch (NoSuchObjectException e) {
                // This is the normal case: the manifest has been published, and is no longer staged.
            }
        }
        List<SnapshotId> snapshots = repository.ids(history);
        if (state.epoch() != epoch) {
            throw superseded();
        }
        if (!snapshots.isEmpty() && snapshots.get(0).number() > lastNumber) {
            throw failed(
                    "the store has snapshot %s, which this node does not know, so its data directory is a copy or was rolled back; stop the node and give it its own history with 'mq recover'"
                            .formatted(snapshots.get(0)));
        }
        return new StoreEpoch(history, epoch, lastNumber, snapshots);
    }

    void create(boolean isFull, JobProgress job) throws IOException {
        for (Duration timeout : CUT_TIMEOUTS) {
            StoreEpoch epoch = beginEpoch();
            job.setSnapshot(epoch.next());
            SnapshotUploader uploader = new SnapshotUploader(store, epoch, isFull, damage.objects(), job);
            // A cut pauses every shard, so first make sure that all of them can commit.
            shards.caughtUp().join();
            Instant time = platform.clock().instant().truncatedTo(ChronoUnit.MILLIS);
            // Keep only the files and not the images, which may be large.
            Optional<List<SnapshotUploader.Source>> sources = cut.take(epoch.epoch(), timeout)
                    .map(checkpoints ->
                            checkpoints.stream().map(SnapshotOperations::source).toList());
            if (sources.isPresent()) {
                commit(upload(uploader, sources.get(), time), epoch, job);
                return;
            }
        }
        throw failed(
                "the shards did not reach a common cut in time, because a node is overloaded or its disk is full; check 'mq status' and try again");
    }

    private static SnapshotUploader.Source source(PinnedCheckpoint checkpoint) {
        return new SnapshotUploader.Source(checkpoint.files(), TierObjects.of(checkpoint.state()));
    }

    private Manifest upload(SnapshotUploader uploader, List<SnapshotUploader.Source> sources, Instant time)
            throws IOException {
        try {
            Manifest manifest = uploader.upload(
                    sources,
                    time,
                    version,
                    shards.catalog().state().catalog().topics().size());
            if (sources.stream().anyMatch(source -> source.files().isReplaced())) {
                throw failed("this node's replica was replaced during the upload; try again");
            }
            return manifest;
        } catch (NoSuchFileException e) {
            throw failed(
                    "%s was deleted before it was uploaded, which happens when the disk is nearly full; free some space or raise mq.snapshot.bytes-per-second, and try again"
                            .formatted(e.getFile()));
        } finally {
            sources.forEach(source -> source.files().close());
        }
    }

    private void commit(Manifest manifest, StoreEpoch epoch, JobProgress job) throws IOException {
        SnapshotSummary summary = manifest.summary();
        Map<StoredObject, String> problems = SnapshotVerifier.verify(store, manifest, false, Progress.NONE);
        problems.values().forEach(job::problem);
        // Tolerate lost tiered segments. A retry cannot restore them, so failing here would block all further backups.
        if (manifest.tiered().filter(problems::containsKey).count() < problems.size()) {
            throw failed(
                    "objects disappeared from the store during the snapshot; check that nothing else changes the store, and try again");
        }
        repository.stage(manifest, epoch.epoch());
        CommitSnapshotCommand commit = new CommitSnapshotCommand(
                epoch.epoch(), summary.id().number(), summary.time().toEpochMilli());
        if (!shards.catalog().journal().submit(commit).join()) {
            throw superseded();
        }
        damage.verified(manifest, false, problems.keySet(), manifest);
        repository.publish(summary.id(), epoch.epoch());
        LOG.log(
                Level.INFO,
                "Snapshot {0} is complete in {1}: {2} bytes, of which {3} are new",
                summary.id(),
                store.url(),
                summary.bytes(),
                summary.addedBytes());
    }

    /** Verifies a snapshot, by default the newest one of this cluster. */
    void verify(Optional<SnapshotId> named, boolean isDeep, JobProgress job) throws IOException {
        Optional<SnapshotId> last = shards.catalog()
                .state()
                .store()
                .lastSnapshot()
                .map(commit -> new SnapshotId(history(), commit.number()));
        SnapshotId id = named.isPresent()
                ? named.get()
                : repository.ids(history()).stream().findFirst().orElseThrow(() -> notFound("of this cluster"));
        job.setSnapshot(id);
        Collection<String> problems;
        try {
            Manifest manifest = repository.read(id);
            Map<StoredObject, String> found = SnapshotVerifier.verify(store, manifest, isDeep, job);
            if (last.isPresent() && id.history().equals(history())) {
                remember(manifest, isDeep, found.keySet(), last.get());
            }
            problems = found.values();
        } catch (NoSuchObjectException e) {
            throw notFound(id.toString());
        } catch (CorruptObjectException e) {
            last.filter(id::equals).ifPresent(damage::manifestDamaged);
            problems = List.of(e.getMessage());
        }
        problems.forEach(job::problem);
        if (!problems.isEmpty()) {
            throw BrokerException.of(Reason.CORRUPT_DATA, KnownDamage.describe(id, problems.size()));
        }
    }

    private void remember(Manifest checked, boolean isDeep, Set<StoredObject> found, SnapshotId last)
            throws IOException {
        try {
            damage.verified(checked, isDeep, found, checked.id().equals(last) ? checked : repository.read(last));
        } catch (NoSuchObjectException | CorruptObjectException e) {
            damage.manifestDamaged(last);
        }
    }

    KnownDamage damage() {
        return damage;
    }

    void prune(int keep, JobProgress job) throws IOException {
        List<SnapshotId> pruned = prune(keep, deadTiered(), job);
        job.setPruned(pruned);
        if (!pruned.isEmpty()) {
            LOG.log(Level.INFO, "Pruned the snapshots {0}", pruned);
        }
    }

    /** Deletes the tiered segments that neither a topic nor a snapshot needs. */
    void cleanUp(Progress progress) throws IOException {
        Set<String> dead = deadTiered();
        if (!dead.isEmpty()) {
            var unused = prune(Integer.MAX_VALUE, dead, progress);
        }
    }

    /**
     * Prunes in a new epoch. The epoch begins after {@code deadTiered} was computed, so an unfinished snapshot that
     * still refers to those segments can no longer commit.
     */
    private List<SnapshotId> prune(int keep, Set<String> deadTiered, Progress progress) throws IOException {
        try {
            return SnapshotPruner.prune(store, beginEpoch(), keep, deadTiered, damage.objects(), progress);
        } catch (CorruptObjectException e) {
            throw failed(
                    "nothing was deleted, because %s; remove that manifest from the store".formatted(e.getMessage()));
        }
    }

    private Set<String> deadTiered() throws IOException {
        Set<String> names = history().list(store, TieredSegment.PREFIX).keySet();
        shards.caughtUp().join();
        names.removeIf(name -> !TierObjects.isDead(shards, name));
        return names;
    }

    private History history() {
        return new History(shards.catalog().state().store().historyId());
    }

    private BrokerException notFound(String which) {
        return BrokerException.of(
                Reason.SNAPSHOT_NOT_FOUND,
                "%s has no snapshot %s; see 'mq snapshot list'".formatted(store.url(), which));
    }

    static BrokerException superseded() {
        return BrokerException.notLeading(
                "the catalog shard's leader has changed; try again, which reuses what was uploaded");
    }

    private static BrokerException failed(String message) {
        return BrokerException.of(Reason.SNAPSHOT_FAILED, message);
    }
}
