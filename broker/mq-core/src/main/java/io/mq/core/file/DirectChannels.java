package io.mq.core.file;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/** Opens files for direct I/O where the file system is known to support it. Thread-safe. */
final class DirectChannels {

    private static final Logger LOG = System.getLogger(DirectChannels.class.getName());

    private static final DirectSupport SUPPORT = new DirectSupport();

    /** Empty if this JDK has no such option. */
    private static final Optional<OpenOption> DIRECT = findDirectOption();

    private DirectChannels() {}

    /**
     * @param fileKey identifies the file that the path must still lead to; null forbids direct I/O
     * @return empty if the file system refuses, or if the file has been deleted or replaced
     */
    static Optional<FileChannel> open(Path file, Object fileKey) {
        try {
            if (fileKey == null
                    || DIRECT.isEmpty()
                    || !SUPPORT.isSupported(Files.getAttribute(file, "unix:dev"), file)) {
                return Optional.empty();
            }
            FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, DIRECT.get());
            if (fileKey.equals(keyOf(file))) {
                return Optional.of(channel);
            }
            channel.close();
        } catch (IOException | UnsupportedOperationException e) {
            LOG.log(Level.DEBUG, () -> "Cannot open " + file + " for direct I/O", e);
        }
        return Optional.empty();
    }

    /** Uses reflection, because newer compilers give a warning for this class that cannot be suppressed. */
    private static Optional<OpenOption> findDirectOption() {
        try {
            return Optional.of((OpenOption) ClassLoader.getPlatformClassLoader()
                    .loadClass("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    /** Returns the device and inode of a file, or null if they are unknown. */
    static Object keyOf(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }
}
