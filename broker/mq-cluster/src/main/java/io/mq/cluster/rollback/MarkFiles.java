package io.mq.cluster.rollback;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Stores the progress marks in two files that are overwritten in turn. Unlike a rename, this takes one fsync and
 * usually no new disk space. The valid file with the higher version counts, so a torn write leaves the previous content.
 *
 * <table>
 * <caption>File format</caption>
 * <tr><td>4 bytes</td><td>CRC-32C of the following fields</td></tr>
 * <tr><td>8 bytes</td><td>version; its lowest bit selects the file</td></tr>
 * <tr><td>4 bytes</td><td>length of the content</td></tr>
 * <tr><td>the content</td><td>followed by any remains of a longer version</td></tr>
 * </table>
 *
 * <p>Only one thread at a time may use an instance.
 */
final class MarkFiles {

    private static final int FILES = 2;
    private static final int HEADER_BYTES = 16;

    private final Disk disk;
    private final Path directory;
    private long version;

    MarkFiles(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Returns the newest content. Call this once, before the first write. */
    Optional<byte[]> recover() throws IOException {
        Optional<byte[]> newest = Optional.empty();
        for (int i = 0; i < FILES; i++) {
            ByteBuffer stored = readDurably(fileOf(i));
            if (stored.remaining() >= HEADER_BYTES) {
                int crc = stored.getInt();
                long found = stored.getLong();
                int length = stored.getInt();
                if (found > version && length >= 0 && length <= stored.remaining() && crc == crcOf(stored, length)) {
                    version = found;
                    byte[] content = new byte[length];
                    stored.get(content);
                    newest = Optional.of(content);
                }
            }
        }
        return newest;
    }

    /** A killed process may have left this file in the page cache, and the next write destroys the other one. */
    private ByteBuffer readDurably(Path path) throws IOException {
        if (!disk.exists(path)) {
            return ByteBuffer.allocate(0);
        }
        try (DiskFile file = disk.open(path)) {
            file.force();
            ByteBuffer stored = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.readFully(stored, 0);
            return stored.flip();
        }
    }

    /** Replaces the content durably. May be repeated after a failure, because it writes all bytes again. */
    void write(byte[] content) throws IOException {
        ByteBuffer stored = ByteBuffer.allocate(HEADER_BYTES + content.length);
        stored.putInt(0).putLong(version + 1).putInt(content.length).put(content);
        stored.putInt(0, crcOf(stored, content.length)).flip();
        Path path = fileOf(version + 1);
        try (DiskFile file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            if (file.size() == 0) {
                disk.forceDirectory(directory);
                // Ratis creates the directory without an fsync.
                disk.forceDirectory(directory.getParent());
            }
            file.writeFully(stored, 0);
            file.force();
        }
        version++;
    }

    private Path fileOf(long someVersion) {
        return directory.resolve("progress-" + someVersion % FILES);
    }

    private static int crcOf(ByteBuffer stored, int contentBytes) {
        CRC32C crc = new CRC32C();
        crc.update(stored.slice(Integer.BYTES, HEADER_BYTES - Integer.BYTES + contentBytes));
        return (int) crc.getValue();
    }
}
