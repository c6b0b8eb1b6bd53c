package io.mq.cluster.ratis;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Parses a Ratis segment file. A frame is one entry with its length and checksum.
 *
 * <pre>
 * "RaftLog1"                      file header, fsynced before any frame is written
 * length   varint, up to 5 bytes  size of the entry alone; the first byte is never zero
 * entry    length bytes           starts with the term and the index
 * CRC32C   4 bytes, big-endian    covers length and entry
 * …                               further frames
 * zeros    to the end of the file preallocated space; absent from a closed segment
 * </pre>
 */
final class SegmentFrames {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    private static final int CHECKSUM_BYTES = 4;
    private static final int VARINT_BYTES_MAX = 10;
    private static final byte TERM_TAG = 0x08;
    private static final byte INDEX_TAG = 0x10;

    private final byte[] content;
    private final int lastNonZeroPosition;

    SegmentFrames(byte[] content) {
        this.content = content;
        int last = content.length - 1;
        while (last >= 0 && content[last] == 0) {
            last--;
        }
        this.lastNonZeroPosition = last;
    }

    boolean hasHeader() {
        return content.length >= HEADER.length && Arrays.equals(content, 0, HEADER.length, HEADER, 0, HEADER.length);
    }

    /** Returns the position of the first frame. */
    int first() {
        return HEADER.length;
    }

    /** Returns the position of the last non-zero byte, or -1 if all bytes are zero. */
    int lastNonZeroPosition() {
        return lastNonZeroPosition;
    }

    /** Returns whether the file contains only zeros, or nothing, from this position on. */
    boolean isEndAt(int position) {
        return lastNonZeroPosition < position;
    }

    /** Returns whether the byte at this position can be the first byte of a frame. */
    boolean mayBeginAt(int position) {
        return byteAt(position) != 0;
    }

    /**
     * Returns the end of the frame at this position according to its length field. The result may be far beyond the end
     * of the file.
     */
    long endOf(int position) {
        Varint length = varintAt(position);
        long bytes = length.value & 0xFFFF_FFFFL;
        return position + length.bytes + bytes + CHECKSUM_BYTES;
    }

    /** Returns whether the frame at this position is complete and has a valid checksum. */
    boolean isValidAt(int position) {
        long end = endOf(position);
        return end <= content.length && checksumMatches(position, (int) end - CHECKSUM_BYTES);
    }

    private boolean checksumMatches(int position, int checksumAt) {
        CRC32C checksum = new CRC32C();
        checksum.update(content, position, checksumAt - position);
        return (int) checksum.getValue() == ByteBuffer.wrap(content).getInt(checksumAt);
    }

    /**
     * Returns whether the bytes from {@code position} to {@code end} would be a valid frame if the length field were
     * corrected.
     */
    boolean isValidExceptForLength(int position, int end) {
        for (int lengthBytes = 1; lengthBytes <= 4; lengthBytes++) {
            int entryBytes = end - position - lengthBytes - CHECKSUM_BYTES;
            if (end <= content.length && entryBytes > 0 && varintBytes(entryBytes) == lengthBytes) {
                byte[] frame = Arrays.copyOfRange(content, position, end);
                putVarint(frame, entryBytes);
                return new SegmentFrames(frame).checksumMatches(0, frame.length - CHECKSUM_BYTES);
            }
        }
        return false;
    }

    private static int varintBytes(int value) {
        return Math.max(1, (Integer.SIZE - Integer.numberOfLeadingZeros(value) + 6) / 7);
    }

    private static void putVarint(byte[] target, int value) {
        int at = 0;
        int rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            target[at++] = (byte) (rest | 0x80);
        }
        target[at] = (byte) rest;
    }

    /** Returns the entry in the frame at this position. The frame must be valid. */
    ByteBuffer entryAt(int position) {
        Varint length = varintAt(position);
        return ByteBuffer.wrap(content, position + length.bytes, (int) length.value);
    }

    /** Returns the term of the entry at this position. The frame must be valid. */
    long termAt(int position) {
        int at = position + varintAt(position).bytes;
        return byteAt(at) == TERM_TAG ? varintAt(at + 1).value : 0;
    }

    /** Returns the index of the entry at this position, or -1 if the bytes do not look like the start of an entry. */
    long indexAt(int position) {
        int at = position + varintAt(position).bytes;
        if (byteAt(at) != TERM_TAG) {
            return -1;
        }
        at += 1 + varintAt(at + 1).bytes;
        return byteAt(at) == INDEX_TAG ? varintAt(at + 1).value : -1;
    }

    /** Returns whether the range contains a whole disk sector of zeros. */
    boolean hasHole(int from, int to, int sectorBytes) {
        for (int sector = from + Math.floorMod(-from, sectorBytes); sector + sectorBytes <= to; sector += sectorBytes) {
            if (isZero(sector, sector + sectorBytes)) {
                return true;
            }
        }
        return false;
    }

    private boolean isZero(int from, int to) {
        for (int i = from; i < to; i++) {
            if (content[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private record Varint(long value, int bytes) {}

    private Varint varintAt(int position) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            byte next = byteAt(position + i);
            value |= (next & 0x7FL) << (7 * i);
            if (next >= 0) {
                return new Varint(value, i + 1);
            }
        }
        return new Varint(value, VARINT_BYTES_MAX);
    }

    /**
     * Returns the byte at this position. Positions beyond the end of the file read as zero, like preallocated space.
     */
    private byte byteAt(int position) {
        return position < content.length ? content[position] : 0;
    }
}
