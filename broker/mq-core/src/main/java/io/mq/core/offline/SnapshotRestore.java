package io.mq.core.offline;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.Progress;
import io.mq.core.backup.Transfers;
import io.mq.core.broker.SignInGuard;
import io.mq.core.broker.shard.RequiredKeys;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.StorageSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.state.log.Logs;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.directory.StartBlocker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Implements {@code mq snapshot restore}. All checks come before the first write. See {@link NewIdentity} and
 * {@link RestoredFiles} for what happens after an interruption.
 */
public final class SnapshotRestore {

    /** The size of an empty Derby database, rounded up. */
    private static final long CHECKPOINT_BYTES_MIN = 8 << 20;

    /** Derby stores each row in a table, an index and its log. */
    private static final int CHECKPOINT_BYTES_PER_IMAGE_BYTE = 8;

    private final OfflineContext context;
    private final Disk disk;
    private final Path root;
    private final ObjectStore store;
    private final Manifest manifest;

    private final RestoreLoss loss;
    private final RestoredFiles restored;

    /** How a restore deals with missing and damaged objects. */
    public enum Mode {
        /** Verifies all checksums before the first write. */
        VERIFIED,
        /** Verifies only the sizes before the first write, and the checksums while writing. */
        SINGLE_PASS,
        /** Restores what is intact, and reports the rest. */
        ALLOW_LOSS
    }

    private interface Step {
        void run() throws IOException;
    }

    private SnapshotRestore(OfflineContext context, ObjectStore store, Manifest manifest, RestoreLoss loss) {
        this.context = context;
        this.disk = context.disk();
        this.root = context.root();
        this.store = store;
        this.manifest = manifest;
        this.loss = loss;
        this.restored = new RestoredFiles(context, manifest);
    }

    /**
     * Restores a snapshot, and prints what to do next.
     *
     * @param id the snapshot, or an empty string for the newest
     * @param serverOptions the settings from the command line, which the node needs too
     */
    public static void run(StoredSnapshots snapshots, String id, Mode mode, String serverOptions) throws IOException {
        Manifest manifest = snapshots.choose(id);
        RestoreLoss loss = new RestoreLoss(snapshots, manifest);
        SnapshotRestore restore = new SnapshotRestore(snapshots.context(), snapshots.store(), manifest, loss);
        restore.requireEmptyDirectory();
        restore.requireSpace();
        List<StateImage> images = restore.readImages();
        images.forEach(new RequiredKeys(snapshots.context().keyring())::check);
        restore.verifyAndWrite(snapshots, mode, images);
        loss.print();
        if (loss.includesImage()) {
            throw new StartupException(
                    StartupFailure.CORRUPT_DATA,
                    "the segments are restored, but the state of a shard is lost; rebuild it with: mq recover%s --history %s"
                            .formatted(serverOptions, manifest.id().history()));
        }
        RestoreReport.print(snapshots.context(), manifest, images, serverOptions);
    }

    private void requireEmptyDirectory() throws IOException {
        if (StartBlocker.RESTORE.isSet(disk, root)) {
            return;
        }
        for (Path entry : DataDirectory.contents(disk, root)) {
            // A crash can leave the temporary file from which the marker is made.
            if (!entry.toString().equals(StartBlocker.RESTORE.file(root) + ".tmp")) {
                throw new StartupException(
                        StartupFailure.DATA_DIRECTORY_UNUSABLE,
                        "%s is not empty (%s), and a restore never replaces data; stop its node and move the directory aside, or choose another --data-dir"
                                .formatted(root, entry.getFileName()));
            }
        }
    }

    private long segmentBytes() {
        return manifest.segments().mapToLong(Manifest.Segment::bytes).sum();
    }

    private void requireSpace() throws IOException {
        // The first start creates a journal file.
        long needed = segmentBytes() + context.configuration().get(StorageSettings.JOURNAL_FILE_BYTES);
        for (Manifest.ShardFiles shard : manifest.shards()) {
            needed += CHECKPOINT_BYTES_MIN
                    + CHECKPOINT_BYTES_PER_IMAGE_BYTE * shard.image().bytes();
        }
        Path existing = root;
        while (!disk.exists(existing)) {
            existing = existing.getParent();
        }
        long available = disk.usableBytes(existing) + leftoverBytes();
        if (available < needed) {
            throw new StartupException(
                    StartupFailure.DISK_FULL,
                    "snapshot %s needs %s in %s, but only %s are free; free some space, or choose another --data-dir"
                            .formatted(
                                    manifest.id(),
                                    PrintedProgress.size(needed),
                                    root,
                                    PrintedProgress.size(available)));
        }
    }

    /** Returns the size of the segments that an interrupted restore has left. */
    private long leftoverBytes() throws IOException {
        long bytes = 0;
        for (ShardDirectory shard : DataDirectory.shards(disk, root)) {
            for (Path topic : shard.topicDirectories()) {
                for (Path log : disk.list(topic)) {
                    for (Path segment : disk.list(log)) {
                        bytes += segment.toString().endsWith(".log") ? disk.size(segment) : 0;
                    }
                }
            }
        }
        return bytes;
    }

    private List<StateImage> readImages() throws IOException {
        List<StateImage> images = new ArrayList<>();
        for (Manifest.ShardFiles shard : manifest.shards()) {
            StateImage image = readImage(shard.image());
            if (FeatureLevel.of(image) > FeatureLevels.NEWEST) {
                throw new StartupException(
                        StartupFailure.NEWER_DATA_FORMAT,
                        "snapshot %s was taken by mq %s; restore it with that version or a newer one"
                                .formatted(manifest.id(), manifest.summary().version()));
            }
            images.add(image);
        }
        return images;
    }

    private StateImage readImage(StoredObject object) throws IOException {
        try {
            return StoredImages.read(store, manifest.id().history(), object);
        } catch (NoSuchObjectException | CorruptObjectException e) {
            context.progress().println(e.getMessage());
            loss.add(Set.of(object));
            return StateImage.EMPTY;
        }
    }

    private void verifyAndWrite(StoredSnapshots snapshots, Mode mode, List<StateImage> images) throws IOException {
        boolean isResumed = StartBlocker.RESTORE.isSet(disk, root);
        if (!isResumed) {
            verify(snapshots, mode, manifest);
        }
        DataDirectory.createPrivately(disk, root);
        // Set the owner now, because a retry determines the node's OS user from the owner of this directory.
        context.chown().accept(root);
        try (Closeable _ = DataDirectory.lockFor(StartBlocker.RESTORE, disk, root)) {
            // A node may have run here while the snapshot was verified.
            requireEmptyDirectory();
            if (isResumed) {
                // A report of losses must also cover tiered objects that a single pass has copied unverified.
                Optional<History> begun = NewIdentity.findHistory(context, StartBlocker.RESTORE)
                        .filter(history -> mode != Mode.ALLOW_LOSS);
                Map<String, Long> copied = begun.isPresent() ? begun.get().list(store, "") : Map.of();
                verify(snapshots, mode, restored.findRemainder(copied));
            }
            write(images);
        } catch (NoSuchObjectException | CorruptObjectException e) {
            throw e;
        } catch (ObjectStoreException e) {
            throw new ObjectStoreException(e.getMessage() + ". Run this command again to continue the restore", e);
        }
    }

    private void verify(StoredSnapshots snapshots, Mode mode, Manifest needed) throws IOException {
        if (mode == Mode.ALLOW_LOSS) {
            loss.add(snapshots.findDamage(needed, true));
        } else if (loss.includesImage()) {
            throw snapshots.incomplete(needed, "the state of a shard is missing or damaged");
        } else {
            snapshots.requireIntact(needed, mode == Mode.VERIFIED);
        }
    }

    private void write(List<StateImage> images) throws IOException {
        NewIdentity identity = NewIdentity.begin(context, StartBlocker.RESTORE);
        restored.deleteTheRest();
        identity.copyTiered(
                store,
                manifest.id().history(),
                manifest.tiered().filter(object -> !loss.includes(object)).toList());
        writeShards(identity, images);
        loss.save(images.get(0));
        SignInGuard.markIfProtected(disk, root, images.get(0));
        if (loss.includes(manifest.shards().get(0).image())) {
            // It is unknown whether the node had users.
            SignInGuard.mark(disk, root);
        }
        if (loss.includesImage()) {
            identity.handOver(StartBlocker.RECOVER);
        } else {
            identity.finish();
        }
    }

    private void writeShards(NewIdentity identity, List<StateImage> images) throws IOException {
        Progress progress = new PrintedProgress(context, "Writing " + root);
        progress.expect(segmentBytes());
        List<Step> steps = new ArrayList<>();
        if (loss.isEmpty()) {
            // Creating the databases takes seconds, so it runs in parallel with the downloads.
            steps.add(() -> identity.write(images, Optional.of(manifest.id())));
        }
        Set<Path> logs = new HashSet<>();
        for (int shard = 0; shard < images.size(); shard++) {
            ShardDirectory directory = new ShardDirectory(disk, root, shard);
            disk.createDirectories(directory.topics());
            Map<Path, Integer> activeBytes = activeBytes(directory, images.get(shard));
            for (Manifest.Segment segment : manifest.shards().get(shard).segments()) {
                Path file = directory.topics().resolve(segment.path());
                logs.add(file.getParent());
                steps.add(
                        loss.affects(segment)
                                ? () -> loss.salvage(
                                        segment,
                                        file,
                                        restored.intactParts(file).size(),
                                        progress)
                                : () -> download(segment, file, activeBytes.getOrDefault(file, 0), progress));
            }
        }
        Transfers.forEach(steps, Step::run);
        for (int shard = 0; shard < images.size(); shard++) {
            loss.coverLogStarts(new ShardDirectory(disk, root, shard), images.get(shard));
        }
        Transfers.forEach(logs, disk::forceDirectory);
        if (!loss.isEmpty() && !loss.includesImage()) {
            identity.write(
                    loss.sealAffectedSegments(images).stream()
                            .map(loss::recordGaps)
                            .toList(),
                    Optional.of(manifest.id()));
        }
    }

    /** Returns the size that the image records for each active segment. */
    private static Map<Path, Integer> activeBytes(ShardDirectory directory, StateImage image) {
        Map<Path, Integer> sizes = new HashMap<>();
        image.rows(Logs.LOGS)
                .forEach((id, log) -> sizes.put(RestoreLoss.activeFile(directory, image, id), log.activeBytes()));
        return sizes;
    }

    private void download(Manifest.Segment segment, Path path, int bytesMin, Progress progress) throws IOException {
        disk.createDirectories(path.getParent());
        int intact = restored.intactParts(path).size();
        try (DiskFile file = intact > 0 ? disk.open(path) : disk.create(path)) {
            progress.advance(file.size());
            for (StoredObject part :
                    segment.parts().subList(intact, segment.parts().size())) {
                long start = file.size();
                part.download(store, manifest.id().history(), (bytes, position) -> {
                    progress.advance(bytes.remaining());
                    file.writeFully(bytes, start + position);
                });
            }
            if (segment.isDamaged() && file.size() < bytesMin) {
                // Pad with zeros. A truncated active segment would prevent the node from starting, whereas padding
                // fails only the reads of the missing batches.
                file.writeFully(ByteBuffer.allocate(1), bytesMin - 1L);
            }
            file.force();
        }
    }
}
