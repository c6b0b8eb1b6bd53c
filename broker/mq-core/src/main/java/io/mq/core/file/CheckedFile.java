package io.mq.core.file;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Reads and writes files that end with a CRC-32C checksum of their content. A file is written once, from start to end.
 * The content is streamed, so it can be of any size.
 */
public final class CheckedFile {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CHECKSUM_BYTES = 8;

    private CheckedFile() {}

    /** Writes the content of a file. */
    @FunctionalInterface
    public interface Content {
        void writeTo(DataOutput out) throws IOException;
    }

    /** Parses the content of a file. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInput in) throws IOException;
    }

    /** Creates, writes and fsyncs a new file. The caller must fsync the parent directory. */
    public static void write(Disk disk, Path path, Content content) throws IOException {
        try (DiskFile file = disk.create(path)) {
            CheckedOutputStream checked =
                    new CheckedOutputStream(new BufferedOutputStream(new Output(file), BUFFER_BYTES), new CRC32C());
            DataOutputStream out = new DataOutputStream(checked);
            content.writeTo(out);
            out.writeLong(checked.getChecksum().getValue());
            out.flush();
            file.force();
        }
    }

    /**
     * Verifies the file's checksum and then parses the content.
     *
     * @throws CorruptFileException if the file is too short or the checksum does not match
     */
    public static <T> T read(Disk disk, Path path, Reader<T> reader) throws IOException {
        try (DiskFile file = disk.open(path)) {
            long end = file.size() - CHECKSUM_BYTES;
            if (end < 0) {
                throw new CorruptFileException(
                        path, 0, "file of %d bytes, at least %d expected".formatted(file.size(), CHECKSUM_BYTES));
            }
            requireIntact(path, file, end);
            return reader.read(
                    new DataInputStream(new BufferedInputStream(new DiskFileInput(file, 0, end), BUFFER_BYTES)));
        }
    }

    private static void requireIntact(Path path, DiskFile file, long end) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(
                new BufferedInputStream(new DiskFileInput(file, 0, end), BUFFER_BYTES), new CRC32C());
        checked.skip(end);
        long found = new DataInputStream(new DiskFileInput(file, end, end + CHECKSUM_BYTES)).readLong();
        if (checked.getChecksum().getValue() != found) {
            throw new CorruptFileException(
                    path,
                    end,
                    "checksum: found %08x, the content has %08x"
                            .formatted(found, checked.getChecksum().getValue()));
        }
    }

    private static final class Output extends OutputStream {

        private final DiskFile file;
        private long position;

        Output(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            file.writeFully(ByteBuffer.wrap(bytes, from, length), position);
            position += length;
        }
    }
}
