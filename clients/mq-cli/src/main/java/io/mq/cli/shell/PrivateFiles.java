package io.mq.cli.shell;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates files and directories that only the current user can read. Files are written atomically. */
public final class PrivateFiles {

    private static final boolean IS_POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    private PrivateFiles() {}

    /** Creates an empty directory, first deleting anything at that path. */
    public static Path createFolder(Path folder) throws IOException {
        deleteTree(folder);
        return Files.createDirectory(folder, mode("rwx------"));
    }

    /** Creates a directory unless it exists. Its new parents are not closed to other users. */
    public static void createFolderIfMissing(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder.toAbsolutePath().getParent());
            Files.createDirectories(folder, mode("rwx------"));
        }
    }

    /** Creates or replaces a file atomically, so a concurrent reader sees either the old or the new content. */
    public static void write(Path file, String text) throws IOException {
        replace(file, text, "rw-------");
    }

    /** Like {@link #write(Path, String)}, for a file without secrets. Others may read it if the umask allows. */
    public static void writePublic(Path file, String text) throws IOException {
        replace(file, text, "rw-r--r--");
    }

    private static void replace(Path file, String text, String permissions) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        try (FileChannel out = FileChannel.open(
                next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode(permissions))) {
            ByteBuffer content = StandardCharsets.UTF_8.encode(text);
            while (content.hasRemaining()) {
                out.write(content);
            }
            out.force(true);
        }
        rename(next, file);
    }

    /** Opens a lock file, and creates it and its directory if they are missing. */
    public static FileChannel openForLocking(Path file) throws IOException {
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(file.getParent(), mode("rwx------"));
        }
        return FileChannel.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), mode("rw-------"));
    }

    /** Restricts an existing file to its owner and fsyncs it. */
    public static void adopt(Path file) throws IOException {
        if (IS_POSIX) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        fsync(file);
    }

    /** Renames a file atomically and fsyncs the target directory. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        fsync(to.toAbsolutePath().getParent());
    }

    private static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static FileAttribute<?>[] mode(String permissions) {
        return IS_POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Deletes a file or directory recursively. Does nothing if the path does not exist. */
    public static void deleteTree(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return;
        }
        List<Path> deepestFirst;
        try (Stream<Path> paths = Files.walk(tree)) {
            deepestFirst = paths.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : deepestFirst) {
            Files.delete(path);
        }
    }
}
