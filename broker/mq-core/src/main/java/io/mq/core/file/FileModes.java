package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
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

    private static final int ROOT = 0;
    private static final int SETGID = 0x400;
    private static final int PERMISSIONS = 0xfff;
    private static final int GROUP = 0b000_111_000;
    private static final int OTHERS = 0b000_000_111;
    private static final int WRITABLE_BY_NON_OWNERS = 0b000_010_010;

    private FileModes() {}

    /**
     * Returns the attributes with which to create a file or directory, so that it is never open. Below a closed
     * directory only the umask applies, so that a group that is given that directory can read all of it.
     */
    static FileAttribute<?>[] forNew(Path entry, boolean isDirectory) throws IOException {
        if (!hasModes(entry) || !isReachable(entry.toAbsolutePath().getParent())) {
            return new FileAttribute<?>[0];
        }
        int parent = mode(entry.toAbsolutePath().getParent());
        String owner = isDirectory ? "rwx" : "rw-";
        String group = (parent & SETGID) == 0 ? "---" : owner;
        return attributes(owner + group + "---");
    }

    /** A new top directory may inherit the setgid bit, but nobody has shared it on purpose. */
    static FileAttribute<?>[] forNewTop(Path directory) {
        return hasModes(directory) ? attributes("rwx------") : new FileAttribute<?>[0];
    }

    private static FileAttribute<?>[] attributes(String permissions) {
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }

    private static boolean isReachable(Path directory) throws IOException {
        for (Path above = directory.toRealPath(); above != null; above = above.getParent()) {
            if (excess(mode(above)) == 0) {
                return false;
            }
        }
        return true;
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
        if (excess(mode) == 0 || (own.equals(relevant) && !isProvided(directory, own) && tryClose(directory, 0))) {
            return true;
        }
        boolean areClosed = true;
        for (Path entry : own) {
            // Whoever may write to the directory could point a link at any file.
            areClosed &= !mayHaveContent(entry) || tryClose(entry, mode & SETGID, LinkOption.NOFOLLOW_LINKS);
        }
        return areClosed;
    }

    /**
     * Returns whether the node's user may be another than the directory's owner. A command run by root or by the owner
     * must not close such a directory to the node.
     */
    private static boolean isProvided(Path directory, List<Path> entries) throws IOException {
        if ((mode(directory) & WRITABLE_BY_NON_OWNERS) == 0) {
            return false;
        }
        int owner = (int) Files.getAttribute(directory, "unix:uid");
        for (Path entry : entries) {
            try {
                int user = (int) Files.getAttribute(entry, "unix:uid", LinkOption.NOFOLLOW_LINKS);
                if (user != owner && user != ROOT) {
                    return true;
                }
            } catch (NoSuchFileException e) {
                // A running node has just deleted it.
            }
        }
        return owner == ROOT;
    }

    /**
     * Excludes empty files, which may be locks. To change a mode without following links, the JDK opens and closes the
     * file, and that releases a {@link ProcessLock}.
     */
    private static boolean mayHaveContent(Path entry) throws IOException {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory() || (found.isRegularFile() && found.size() > 0);
        } catch (NoSuchFileException e) {
            return false;
        }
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
