package io.mq.core.state;

import io.mq.core.command.TransactionHeader;
import io.mq.core.command.TransactionParts;
import io.mq.core.command.TransactionParts.AckPart;
import io.mq.core.command.TransactionParts.BatchPart;
import io.mq.core.command.TransactionParts.OffsetPart;
import io.mq.core.command.TransactionStatus;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;

/**
 * A transaction that is prepared, or whose decision is kept for its participants or its transaction manager. Immutable:
 * nobody may stamp its batches, because a checkpoint may be writing them.
 *
 * @param status {@code PREPARED}, {@code COMMITTED} or {@code ROLLED_BACK}
 * @param since when the transaction got this status, in milliseconds since the Unix epoch
 * @param isHeuristic whether an operator forced the decision, and the transaction manager has yet to forget it
 * @param parts this shard's work; empty after the decision
 */
public record TransactionRow(
        TransactionHeader header, TransactionStatus status, long since, boolean isHeuristic, TransactionParts parts) {

    /** The heap size of a row without text and parts, including its entries in the shard's maps. */
    private static final int ROW_BYTES = 600;

    /** The heap size of the objects of one part, without its text, records and acks. */
    private static final int PART_BYTES = 240;

    private static final int ACK_BYTES = 36;

    public String id() {
        return header.id();
    }

    public boolean isPrepared() {
        return status == TransactionStatus.PREPARED;
    }

    /** Returns whether the shard has to keep this row. */
    boolean isNeeded() {
        return isPrepared() || isHeuristic || !header.participants().isEmpty();
    }

    public TransactionRow with(TransactionParts replacement) {
        return new TransactionRow(header, status, since, isHeuristic, replacement);
    }

    public long heapBytes() {
        return heapBytes(header, parts);
    }

    /** Returns the estimated heap size of a row with this content. */
    public static long heapBytes(TransactionHeader header, TransactionParts parts) {
        long bytes = ROW_BYTES + (long) parts.count() * PART_BYTES;
        bytes += header.id().length()
                + header.xid().length()
                + 2L * header.owner().length();
        for (BatchPart part : parts.batches()) {
            bytes += part.batch().sizeInBytes();
        }
        for (AckPart part : parts.acks()) {
            bytes += part.queue().group().length() + (long) part.messages().size() * ACK_BYTES;
        }
        for (OffsetPart part : parts.offsets()) {
            bytes += part.group().length() + 2L * part.metadata().length();
        }
        return bytes;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The packed buffer spans its whole array.
    public byte[] toBytes() {
        return Packer.pack(out -> {
                    header.pack(out);
                    parts.pack(out.add(status).add(since).add(isHeuristic));
                })
                .array();
    }

    public static TransactionRow fromBytes(byte[] bytes) {
        Unpacker in = new Unpacker(ByteBuffer.wrap(bytes));
        return new TransactionRow(
                TransactionHeader.unpack(in),
                in.nextOf(TransactionStatus.values()),
                in.nextLong(),
                in.nextFlag(),
                TransactionParts.unpack(in));
    }
}
