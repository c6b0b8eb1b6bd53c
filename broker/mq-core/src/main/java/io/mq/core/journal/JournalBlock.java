package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.Receipts;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.zip.CRC32C;

/**
 * A journal block: the commands of one group commit, protected by one checksum. A block is written only after the
 * previous block has been fsynced, so a power failure can tear only the last block.
 *
 * <table>
 * <caption>Layout (little-endian); a block starts at a multiple of 8</caption>
 * <tr><th>at</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>4</td><td>magic: 'M' 'Q' 'J' and the format version, 1</td></tr>
 * <tr><td>4</td><td>4</td><td>CRC32C of everything from byte 8 to the end of the body</td></tr>
 * <tr><td>8</td><td>8</td><td>salt of the file; stale blocks in a recycled file have a different salt</td></tr>
 * <tr><td>16</td><td>8</td><td>index of the first command, or the next index if the block is empty</td></tr>
 * <tr><td>24</td><td>4</td><td>length of the body</td></tr>
 * <tr><td>28</td><td>4</td><td>kind: 0 commands, 1 start of file, 2 end of file</td></tr>
 * <tr><td>32</td><td>4</td><td>number of commands</td></tr>
 * <tr><td>36</td><td>4</td><td>length of the receipts; 0 before feature level 11</td></tr>
 * <tr><td>40</td><td></td><td>body: for each command, a 4-byte length and the {@link CommandCodec} encoding; then
 * the {@link Receipts} of earlier commands</td></tr>
 * </table>
 *
 * <p>See {@link JournalReplay} for the recovery rule.
 */
final class JournalBlock {

    static final int HEADER_BYTES = 40;

    static final int COMMANDS = 0;
    static final int START = 1;
    static final int END = 2;

    private static final int MAGIC = 'M' | 'Q' << 8 | 'J' << 16 | 1 << 24;
    private static final int CRC_AT = 4;
    static final int SALT_AT = 8;
    private static final int FIRST_INDEX_AT = 16;
    private static final int LENGTH_AT = 24;
    private static final int KIND_AT = 28;
    private static final int COUNT_AT = 32;
    private static final int RECEIPTS_LENGTH_AT = 36;

    private final ByteBuffer bytes;

    private JournalBlock(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Returns the number of bytes that a command occupies in a block, including its length prefix. */
    static int sizeOf(int commandSize) {
        return Integer.BYTES + commandSize;
    }

    static int padded(int size) {
        return (size + 7) & ~7;
    }

    /** Starts a block by reserving space for its header. Call {@link #add} for each command, and then {@link #finish}. */
    static void begin(ByteBuffer target) {
        target.position(target.position() + HEADER_BYTES);
    }

    static void add(ByteBuffer target, Command<?> command) {
        int at = target.position();
        target.position(at + Integer.BYTES);
        CommandCodec.encode(command, target);
        target.putInt(at, target.position() - at - Integer.BYTES);
    }

    /** Adds the encoded receipts to the block that starts at {@code at}, fills in its header, and pads it. */
    static void finish(
            ByteBuffer target, int at, long salt, long firstIndex, int kind, int count, ByteBuffer receipts) {
        int end = target.put(receipts.duplicate()).position();
        target.putInt(at, MAGIC);
        target.putLong(at + SALT_AT, salt);
        target.putLong(at + FIRST_INDEX_AT, firstIndex);
        target.putInt(at + LENGTH_AT, end - at - HEADER_BYTES);
        target.putInt(at + KIND_AT, kind);
        target.putInt(at + COUNT_AT, count);
        target.putInt(at + RECEIPTS_LENGTH_AT, receipts.remaining());
        target.putInt(at + CRC_AT, crcOf(target, at, end));
        while ((target.position() - at) % 8 != 0) {
            target.put((byte) 0);
        }
    }

    /** Creates a block without commands, which marks the start or the end of a file. */
    static ByteBuffer mark(long salt, long nextIndex, int kind) {
        return withoutCommands(salt, nextIndex, kind, ByteBuffer.allocate(0));
    }

    static ByteBuffer withoutCommands(long salt, long nextIndex, int kind, ByteBuffer receipts) {
        ByteBuffer block =
                ByteBuffer.allocate(padded(HEADER_BYTES + receipts.remaining())).order(ByteOrder.LITTLE_ENDIAN);
        begin(block);
        finish(block, 0, salt, nextIndex, kind, 0, receipts);
        return block.flip();
    }

    /**
     * Returns whether a block's magic number and the given salt are found at a position. Does not verify the checksum.
     */
    static boolean hasMagicAndSaltAt(ByteBuffer buffer, int at, long salt) {
        return buffer.getInt(at) == MAGIC && buffer.getLong(at + SALT_AT) == salt;
    }

    /**
     * Reads the block at a file position.
     *
     * @param end the size of the file; a block that would extend beyond it is invalid
     * @return the block, or null if there is no intact block at the position
     */
    static JournalBlock read(DiskFile file, long at, long end, long salt) throws IOException {
        if (end - at < HEADER_BYTES) {
            return null;
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.readFully(header, at);
        int length = header.getInt(LENGTH_AT);
        if (!hasMagicAndSaltAt(header, 0, salt) || length < 0 || length > end - at - HEADER_BYTES) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put(header.rewind());
        file.readFully(bytes, at + HEADER_BYTES);
        return parse(bytes.flip(), salt);
    }

    /**
     * Parses a buffer that contains exactly one block.
     *
     * @param bytes the block without padding, little-endian, from position 0 to the limit; not copied
     * @return the block, or null if the block is not intact
     */
    static JournalBlock parse(ByteBuffer bytes, long salt) {
        boolean isIntact = bytes.limit() >= HEADER_BYTES
                && hasMagicAndSaltAt(bytes, 0, salt)
                && bytes.getInt(LENGTH_AT) == bytes.limit() - HEADER_BYTES
                && bytes.getInt(CRC_AT) == crcOf(bytes, 0, bytes.limit());
        return isIntact ? new JournalBlock(bytes) : null;
    }

    private static int crcOf(ByteBuffer buffer, int at, int end) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(at + SALT_AT, end - at - SALT_AT));
        return (int) crc.getValue();
    }

    /** Returns the checksum stored in the block that starts at the position of a little-endian buffer. */
    static int crc(ByteBuffer block) {
        return block.getInt(block.position() + CRC_AT);
    }

    /** Returns the encoded receipts of an intact block without padding, from a buffer's position to its limit. */
    static ByteBuffer receiptsOf(ByteBuffer block) {
        int length = block.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(RECEIPTS_LENGTH_AT);
        return block.slice(block.limit() - length, length);
    }

    Optional<Receipts> receipts() {
        return Optional.of(receiptsOf(bytes)).filter(ByteBuffer::hasRemaining).map(Receipts::decode);
    }

    int kind() {
        return bytes.getInt(KIND_AT);
    }

    int count() {
        return bytes.getInt(COUNT_AT);
    }

    long firstIndex() {
        return bytes.getLong(FIRST_INDEX_AT);
    }

    long nextIndex() {
        return firstIndex() + count();
    }

    /** Returns the size of this block in bytes, including padding. */
    int paddedSize() {
        return padded(bytes.limit());
    }

    void forEachCommand(ObjLongConsumer<Command<?>> consumer) {
        int at = HEADER_BYTES;
        for (long index = firstIndex(); index < nextIndex(); index++) {
            int size = bytes.getInt(at);
            at += Integer.BYTES;
            ByteBuffer command = bytes.slice(at, size).order(ByteOrder.LITTLE_ENDIAN);
            consumer.accept(CommandCodec.decode(command), index);
            at += size;
        }
    }
}
