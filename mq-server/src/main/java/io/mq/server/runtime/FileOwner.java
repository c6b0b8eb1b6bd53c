package io.mq.server.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Transfers files created by root to the OS user who runs the node.
 *
 * @param user empty if this process does not run as root, in which case ownership is left unchanged
 */
public record FileOwner(Optional<UserPrincipal> user) {

    private static final String ROOT = "root";

    /**
     * Determines the OS user who runs the node, which is assumed to be the owner of the data directory. If that
     * directory does not exist, uses the owner of its nearest existing ancestor.
     */
    public static FileOwner of(Path dataDirectory) throws IOException {
        if (!ROOT.equals(System.getProperty("user.name"))) {
            return new FileOwner(Optional.empty());
        }
        return new FileOwner(Optional.of(Files.getOwner(existing(dataDirectory))));
    }

    /** Returns the directory if it exists, and otherwise its nearest existing ancestor. */
    static Path existing(Path directory) {
        return Files.exists(directory) ? directory : existing(directory.getParent());
    }

    public void chownWithFiles(Path folder) throws IOException {
        chown(List.of(folder));
        try (Stream<Path> files = Files.list(folder)) {
            chown(files.toList());
        }
    }

    /**
     * Changes the owner of a directory tree, except for {@code lost+found}. Entries are processed before their
     * directory, so that the new owner cannot replace them in the meantime.
     */
    public void chownTree(Path directory) {
        if (user.isEmpty()) {
            return;
        }
        // The dot makes the walk enter a directory that is itself a symlink, as a data directory may be.
        Path top = directory.resolve(".");
        try (Stream<Path> tree = Files.walk(top)) {
            chown(tree.filter(path -> !path.startsWith(top.resolve("lost+found")))
                    .sorted(Comparator.reverseOrder())
                    .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes the owner of each file that root owns to the node's user. */
    public void chown(List<Path> files) throws IOException {
        if (user.isEmpty()) {
            return;
        }
        for (Path file : files) {
            // Do not follow symlinks. Otherwise the node's user could plant a symlink to a file of root, and become
            // that file's owner.
            if (Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals(ROOT)) {
                Files.setAttribute(file, "posix:owner", user.get(), LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
