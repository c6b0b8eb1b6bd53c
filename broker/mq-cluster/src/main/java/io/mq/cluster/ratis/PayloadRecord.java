package io.mq.cluster.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The location of an entry's payload in a {@link PayloadLog} file. Records are stored back to back from the start of
 * the file.
 *
 * <table>
 * <caption>Layout, numbers little-endian</caption>
 * <tr><th>offset</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>4</td><td>magic: 'M' 'Q' 'P' and the format version, 1</td></tr>
 * <tr><td>4</td><td>4</td><td>CRC32C of everything from 8 to the end of the payload</td></tr>
 * <tr><td>8</td><td>8</td><td>the file's salt; stale records in a recycled file have a different salt</td></tr>
 * <tr><td>16</td><td>8</td><td>term of the entry</td></tr>
 * <tr><td>24</td><td>8</td><td>index of the entry</td></tr>
 * <tr><td>32</td><td>4</td><td>length of the payload</td></tr>
 * <tr><td>36</td><td></td><td>the payload</td></tr>
 * </table>
 */
record PayloadRecord(Path file, long position, TermIndex entry, int length) {

    private static final int HEADER_BYTES = 36;

    private static final int MAGIC = 'M' | 'Q' << 8 | 'P' << 16 | 1 << 24;
    private static final int CRC_AT = 4;
    private static final int SALT_AT = 8;
    private static final int TERM_AT = 16;
    private static final int INDEX_AT = 24;
    private static final int LENGTH_AT = 32;

    /** Returns the file position of the next record. */
    long end() {
        return position + HEADER_BYTES + length;
    }

    /** Returns the bytes of this record: its header and its payload. */
    List<ByteBuffer> encode(long salt, ByteString payload) {
        ByteBuffer header = newHeader()
                .putInt(0, MAGIC)
                .putLong(SALT_AT, salt)
                .putLong(TERM_AT, entry.getTerm())
                .putLong(INDEX_AT, entry.getIndex())
                .putInt(LENGTH_AT, length);
        return List.of(header.putInt(CRC_AT, crcOf(header, payload)), payload.asReadOnlyByteBuffer());
    }

    /** Reads the payload. Returns empty if the record is corrupt or now belongs to a different entry. */
    Optional<ByteString> read(Disk disk) throws IOException {
        ByteBuffer header = newHeader();
        byte[] bytes = new byte[length];
        try (DiskFile in = disk.open(file)) {
            in.readFully(header, position);
            in.readFully(ByteBuffer.wrap(bytes), position + HEADER_BYTES);
        }
        ByteString payload = UnsafeByteOperations.unsafeWrap(bytes);
        boolean isIntact = entryIn(header).equals(entry) && header.getInt(CRC_AT) == crcOf(header, payload);
        return isIntact ? Optional.of(payload) : Optional.empty();
    }

    /** Lists the records of a file. Only the headers are read, so a listed payload may be torn or corrupt. */
    static List<PayloadRecord> scan(Disk disk, Path file) throws IOException {
        List<PayloadRecord> records = new ArrayList<>();
        try (DiskFile in = disk.open(file)) {
            long size = in.size();
            long salt = 0;
            long position = 0;
            ByteBuffer header = newHeader();
            while (in.readFully(header.clear(), position) == HEADER_BYTES) {
                salt = position == 0 ? header.getLong(SALT_AT) : salt;
                PayloadRecord next = new PayloadRecord(file, position, entryIn(header), header.getInt(LENGTH_AT));
                if (header.getInt(0) != MAGIC
                        || header.getLong(SALT_AT) != salt
                        || next.length < 0
                        || next.end() > size) {
                    break;
                }
                records.add(next);
                position = next.end();
            }
        }
        return records;
    }

    private static ByteBuffer newHeader() {
        return ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static TermIndex entryIn(ByteBuffer header) {
        return TermIndex.valueOf(header.getLong(TERM_AT), header.getLong(INDEX_AT));
    }

    @SuppressWarnings("ByteBufferBackingArray") // Headers are heap buffers from newHeader(), so array() is safe.
    private static int crcOf(ByteBuffer header, ByteString payload) {
        CRC32C crc = new CRC32C();
        crc.update(header.array(), SALT_AT, HEADER_BYTES - SALT_AT);
        crc.update(payload.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }
}
