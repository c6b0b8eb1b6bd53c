package io.mq.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.Closeable;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NioDiskTest extends DiskContract {

    /** On this Linux device, every write fails because there is no space left. */
    private static final Path FULL_DEVICE = Path.of("/dev/full");

    @TempDir
    private Path temporary;

    private final NioDisk disk = new NioDisk();

    @Override
    protected Disk newDisk() {
        return disk;
    }

    @Override
    protected Path newDirectory(Disk unused) {
        return temporary;
    }

    @Test
    @Tag("slow")
    void writeToAFullDiskThrowsDiskFullException() throws IOException {
        assumeThat(FULL_DEVICE).exists();
        try (DiskFile full = disk.open(FULL_DEVICE)) {
            assertThatExceptionOfType(DiskFullException.class)
                    .isThrownBy(() -> full.writeFully(ByteBuffer.allocate(10), 0))
                    .withMessageContaining(FULL_DEVICE.toString());
        }
    }

    /**
     * The JDK copies a heap buffer into a direct buffer of the same size, and caches that per thread. {@code NioDisk}
     * must therefore split large reads and writes.
     */
    @Test
    @Tag("slow")
    void largeReadsAndWritesAreSplit() throws IOException {
        byte[] content = new byte[64 << 20];
        new Random(1).nextBytes(content);
        byte[] read = new byte[content.length];
        try (DiskFile file = disk.create(temporary.resolve("file"))) {
            assertThat(file.write(ByteBuffer.wrap(content), 0)).isLessThanOrEqualTo(8 << 20);
            file.writeFully(ByteBuffer.wrap(content), 0);
            assertThat(file.read(ByteBuffer.wrap(read), 0)).isLessThanOrEqualTo(8 << 20);
            assertThat(file.readFully(ByteBuffer.wrap(read), 0)).isEqualTo(content.length);
        }
        assertThat(Arrays.equals(read, content)).isTrue();
    }

    /** Proves that {@code force()} really calls the file channel: a no-op would not fail on a closed file. */
    @Test
    void fsyncOfAClosedFileFails() throws IOException {
        DiskFile file = disk.create(temporary.resolve("file"));
        file.writeFully(ByteBuffer.allocate(10), 0);
        file.force();
        file.close();
        assertThatExceptionOfType(ClosedChannelException.class).isThrownBy(file::force);
    }

    /** Proves that {@code forceDirectory()} really accesses the directory: a no-op would not fail on a missing one. */
    @Test
    void fsyncOfAMissingDirectoryFails() throws IOException {
        disk.forceDirectory(temporary);
        assertThatExceptionOfType(NoSuchFileException.class)
                .isThrownBy(() -> disk.forceDirectory(temporary.resolve("missing")));
    }

    @Test
    void createDirectoriesFailsIfThePathIsAFile() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));
        assertThatIOException().isThrownBy(() -> disk.createDirectories(file));
        assertThatIOException().isThrownBy(() -> disk.createDirectories(file.resolve("below")));
        assertThat(file).isRegularFile();
    }

    @Test
    void fileMayBeClosedTwice() throws IOException {
        DiskFile file = disk.create(temporary.resolve("file"));
        file.close();
        file.close();
        assertThat(disk.size(temporary.resolve("file"))).isZero();
    }

    @Test
    void leftoverLockFileCanBeLocked() throws IOException {
        Path lock = Files.writeString(temporary.resolve("lock"), "left over");
        disk.tryLock(lock).orElseThrow().close();
        assertThat(lock).hasContent("left over");
    }

    @Test
    void readOnlyDiskOpensFilesWithoutWriteAccess() throws IOException {
        Path file = Files.writeString(temporary.resolve("file"), "content");
        try (DiskFile read = NioDisk.readOnly().open(file)) {
            assertThat(read.size()).isEqualTo(7);
            assertThatExceptionOfType(NonWritableChannelException.class).isThrownBy(() -> read.truncate(0));
        }
    }

    @Test
    void failedLockAttemptDoesNotReleaseTheExistingLock() throws Exception {
        Path lock = temporary.resolve("lock");
        assertThat(isFreeForAnotherProcess(lock)).isTrue();
        Closeable held = disk.tryLock(lock).orElseThrow();
        assertThat(isFreeForAnotherProcess(lock)).isFalse();
        assertThat(disk.tryLock(lock)).isEmpty();
        assertThat(isFreeForAnotherProcess(lock)).isFalse();
        held.close();
        assertThat(isFreeForAnotherProcess(lock)).isTrue();
    }

    @Test
    void closingTheEntriesOfADirectoryDoesNotReleaseItsLock() throws Exception {
        Path lock = temporary.resolve("lock");
        Closeable held = disk.tryLock(lock).orElseThrow();
        Files.createFile(temporary.resolve("foreign"));
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(lock, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(disk.closeToOthers(temporary, "lock"::equals)).isTrue();

        assertThat(isFreeForAnotherProcess(lock)).isFalse();
        held.close();
    }

    @Test
    void lockExcludesAnotherClassLoaderEvenThroughASymlink() throws Exception {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), temporary);
        Closeable held = disk.tryLock(temporary.resolve("lock")).orElseThrow();
        try (URLClassLoader deployment = anotherDeployment()) {
            Class<?> otherDisk = deployment.loadClass(NioDisk.class.getName());
            assertThat(otherDisk).isNotSameAs(NioDisk.class);

            Object other = otherDisk
                    .getMethod("tryLock", Path.class)
                    .invoke(otherDisk.getConstructor().newInstance(), link.resolve("lock"));

            assertThat((Optional<?>) other).isEmpty();
            assertThat(isFreeForAnotherProcess(temporary.resolve("lock"))).isFalse();
        }
        held.close();
    }

    private static URLClassLoader anotherDeployment() {
        URL classes = NioDisk.class.getProtectionDomain().getCodeSource().getLocation();
        return new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader());
    }

    private static boolean isFreeForAnotherProcess(Path lock) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LockAttempt.class.getName(),
                        lock.toString())
                .inheritIO()
                .start();
        return process.waitFor() == 0;
    }

    /** A process that exits with status 0 if it gets the lock, and with 3 otherwise. */
    static final class LockAttempt {

        private LockAttempt() {}

        public static void main(String[] args) throws IOException {
            System.exit(new NioDisk().tryLock(Path.of(args[0])).isPresent() ? 0 : 3);
        }
    }
}
