package io.mq.core.recover;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The changes that a recovery makes to existing files and to segments. All paths are relative to the data directory.
 *
 * @param aside the directory that receives the originals
 * @param moved the files to move there
 * @param copied the files to copy there
 * @param emptied the directories to remove once their files have been moved
 */
record FileChanges(Path aside, List<Path> moved, List<Path> copied, List<Path> emptied, Map<Path, FileEdit> edits) {

    /**
     * Collects the changes that were made on an overlay.
     *
     * @param replaced further files and directories to move aside, if they exist
     * @param preserved further files to copy aside, if they exist
     */
    static FileChanges of(Disk disk, Path root, OverlayDisk overlay, List<Path> replaced, List<Path> preserved)
            throws IOException {
        int number = 1;
        while (disk.exists(root.resolve("set-aside/" + number))) {
            number++;
        }
        for (Path path : replaced) {
            overlay.deleteTree(path);
        }
        FileChanges changes = new FileChanges(
                Path.of("set-aside/" + number),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>());
        for (Path path : new TreeSet<>(overlay.deleted())) {
            disk.status(path)
                    .filter(status -> !isIndex(path))
                    .ifPresent(status ->
                            (status.isDirectory() ? changes.emptied : changes.moved).add(root.relativize(path)));
        }
        Set<Path> originals = new TreeSet<>(preserved);
        overlay.edits().forEach((file, edit) -> {
            if (LogRepair.isSegment(file)) {
                changes.edits.put(root.relativize(file), edit);
            }
            if (edit.isDestructive()) {
                originals.add(file);
            }
        });
        for (Path file : originals) {
            if (disk.exists(file) && !isIndex(file)) {
                changes.copied.add(root.relativize(file));
            }
        }
        return changes;
    }

    /** Includes the clean point, which is also derived from the segments. */
    private static boolean isIndex(Path file) {
        return file.getFileName().toString().matches(SegmentVersion.STEM + "\\.((time|create)?index|cleanpoint)");
    }

    /** Makes the changes durably. Can be repeated after an interruption at any point. */
    void apply(Disk disk, Path root) throws IOException {
        setAside(disk, root);
        for (Path path : Stream.concat(moved.stream(), emptied.stream())
                .map(root::resolve)
                .toList()) {
            disk.deleteTree(path);
            if (disk.exists(path.getParent())) {
                disk.forceDirectory(path.getParent());
            }
        }
        for (Map.Entry<Path, FileEdit> edit : edits.entrySet()) {
            Path path = root.resolve(edit.getKey());
            disk.createDirectories(path.getParent());
            try (DiskFile file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
                edit.getValue().applyTo(file);
            }
        }
        flushSegments(disk, root);
    }

    private void setAside(Disk disk, Path root) throws IOException {
        Set<Path> staying = new HashSet<>(copied);
        Set<Path> directories = new HashSet<>();
        for (Path file : Stream.concat(copied.stream(), moved.stream()).toList()) {
            Path source = root.resolve(file);
            Path target = root.resolve(aside).resolve(file);
            disk.createDirectories(target.getParent());
            directories.add(target.getParent());
            // If the target exists, an earlier attempt has saved the original, and the source may be newer.
            boolean isDone = disk.exists(target) || !disk.exists(source);
            if (!isDone && (staying.contains(file) || !tryMove(disk, source, target))) {
                copy(disk, source, target);
            }
        }
        for (Path directory : directories) {
            disk.forceDirectory(directory);
        }
    }

    private static boolean tryMove(Disk disk, Path source, Path target) throws IOException {
        try {
            disk.rename(source, target);
            return true;
        } catch (AtomicMoveNotSupportedException onAnotherDisk) {
            return false;
        }
    }

    private static void copy(Disk disk, Path source, Path target) throws IOException {
        Path temporary = target.resolveSibling(target.getFileName() + ".copying");
        disk.delete(temporary);
        try (DiskFile in = disk.open(source);
                DiskFile out = disk.create(temporary)) {
            LogRepair.copy(in, 0, in.size(), out);
            out.force();
        }
        disk.rename(temporary, target);
    }

    /**
     * Fsyncs all segments, because a killed node or {@code cp} leaves data in the page cache. Deletes the indexes,
     * which were not verified and which the node rebuilds.
     */
    static void flushSegments(Disk disk, Path root) throws IOException {
        for (ShardDirectory shard : DataDirectory.shards(disk, root)) {
            flush(disk, shard.topics());
        }
    }

    private static void flush(Disk disk, Path path) throws IOException {
        if (isIndex(path)) {
            disk.delete(path);
        } else if (LogRepair.isSegment(path)) {
            try (DiskFile file = disk.open(path)) {
                file.force();
            }
        } else if (disk.exists(path)) {
            for (Path child : disk.list(path)) {
                flush(disk, child);
            }
            disk.forceDirectory(path);
        }
    }

    void encode(DataOutput out) throws IOException {
        out.writeUTF(aside.toString());
        for (Collection<Path> paths : List.of(moved, copied, emptied, edits.keySet())) {
            out.writeInt(paths.size());
            for (Path path : paths) {
                out.writeUTF(path.toString());
            }
        }
        for (FileEdit edit : edits.values()) {
            edit.encode(out);
        }
    }

    static FileChanges decode(DataInput in) throws IOException {
        FileChanges changes =
                new FileChanges(Path.of(in.readUTF()), readPaths(in), readPaths(in), readPaths(in), new TreeMap<>());
        for (Path file : readPaths(in)) {
            changes.edits.put(file, FileEdit.decode(in));
        }
        return changes;
    }

    private static List<Path> readPaths(DataInput in) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            paths.add(Path.of(in.readUTF()));
        }
        return paths;
    }
}
