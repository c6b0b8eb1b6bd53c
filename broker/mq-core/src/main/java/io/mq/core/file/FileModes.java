package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps other users of the machine out of mq's directories. Closing the top directory is enough, whatever the modes
 * below it. If it has to stay open, each of its entries is closed instead, and new entries are created closed.
 *
 * <p>The group keeps its access to a directory with the setgid bit, which marks it as shared on purpose. Kubernetes
 * sets that bit for {@code fsGroup}.
 */
final class FileModes {

    private static final int SETGID = 0x400;
    private static final int PERMISSIONS = 0xfff;
    private static final int GROUP = 0b000_111_000;
    private static final int OTHERS = 0b000_000_111;
    private static final int WRITABLE_BY_NON_OWNERS = 0b000_010_010;

    private FileModes() {}

    /** Returns the attributes with which to create a file or directory, so that it is never open. */
    static FileAttribute<?>[] forNew(Path entry, boolean isDirectory) throws IOException {
        int parent = hasModes(entry) ? mode(entry.toAbsolutePath().getParent()) : 0;
        if (excess(parent) == 0) {
            return new FileAttribute<?>[0];
        }
        String owner = isDirectory ? "rwx" : "rw-";
        String group = (parent & SETGID) == 0 ? "---" : owner;
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(owner + group + "---"))
        };
    }

    /** Closes a directory, or else mq's entries in it. Returns false if other users can still read one of those. */
    static boolean close(Path directory, List<Path> entries, Predicate<String> isOwn) throws IOException {
        if (!hasModes(directory)) {
            return true;
        }
        List<Path> relevant =
                entries.stream().filter(entry -> !entry.endsWith("lost+found")).toList();
        List<Path> own = relevant.stream()
                .filter(entry -> isOwn.test(entry.getFileName().toString()))
                .toList();
        int mode = mode(directory);
        // The node's user may depend on such a directory, which a command run by root could close to that user.
        boolean isProvidedByRoot = (mode & WRITABLE_BY_NON_OWNERS) != 0
                && Files.getAttribute(directory, "unix:uid").equals(0);
        if (excess(mode) == 0 || (own.equals(relevant) && !isProvidedByRoot && tryClose(directory, 0))) {
            return true;
        }
        boolean areClosed = true;
        for (Path entry : own) {
            // Whoever may write to the directory could point a link at any file.
            areClosed &= Files.isSymbolicLink(entry) || tryClose(entry, mode & SETGID, LinkOption.NOFOLLOW_LINKS);
        }
        return areClosed;
    }

    /** Reads the mode back, because some file systems ignore the change. */
    private static boolean tryClose(Path path, int inheritedBits, LinkOption... options) {
        try {
            int mode = mode(path);
            int excess = excess(mode | inheritedBits);
            if (excess != 0) {
                // Unlike POSIX permissions, this attribute includes the setgid bit.
                Files.setAttribute(path, "unix:mode", mode & ~excess, options);
            }
            return excess(mode(path) | inheritedBits) == 0;
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static int excess(int mode) {
        return mode & ((mode & SETGID) == 0 ? GROUP | OTHERS : OTHERS);
    }

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode") & PERMISSIONS;
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
