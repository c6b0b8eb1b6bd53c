package io.mq.core.command.transaction;

import io.mq.core.message.Bounds;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Optional;

/**
 * Identifies a transaction, and a shard's role in it. One shard of a transaction is its <em>coordinator</em>, whose
 * journal records the decision. Any others are <em>participants</em>.
 *
 * @param id identifies one attempt, and is the same in all shards; at most {@link #ID_CHARS_MAX} ASCII characters
 * @param transactor the client that numbers its transactions, or {@link #NO_TRANSACTOR}. Only the coordinator checks
 *     and records the transactor's sequence number.
 * @param xid the XA id, or the empty string
 * @param owner the user who sent the transaction
 * @param coordinator in a participant, the number of the coordinator shard; empty in the coordinator
 * @param participants in the coordinator, the other shards that may still have to learn the decision
 */
public record TransactionHeader(
        String id,
        long transactor,
        long sequence,
        String xid,
        String owner,
        Optional<Integer> coordinator,
        List<Integer> participants) {

    /** Marks a transaction that can be neither deduplicated nor fenced. */
    public static final long NO_TRANSACTOR = 0;

    /** The width of the checkpoint's key column. */
    public static final int ID_CHARS_MAX = 400;

    public TransactionHeader {
        if (id.length() > ID_CHARS_MAX) {
            throw Bounds.invalid("id", "must have at most %d characters".formatted(ID_CHARS_MAX));
        }
        xid = Packer.asStored(xid);
        owner = Packer.asStored(owner);
        participants = List.copyOf(participants);
    }

    public boolean isCoordinator() {
        return coordinator.isEmpty();
    }

    /** Returns whether this shard deduplicates the transaction by its transactor and sequence number. */
    public boolean isSequenced() {
        return isCoordinator() && transactor != NO_TRANSACTOR;
    }

    /** Returns the header for the participants of this transaction. */
    public TransactionHeader forParticipants(int coordinatorShard) {
        return new TransactionHeader(id, transactor, sequence, xid, owner, Optional.of(coordinatorShard), List.of());
    }

    public TransactionHeader withoutParticipants() {
        return new TransactionHeader(id, transactor, sequence, xid, owner, coordinator, List.of());
    }

    public void pack(Packer out) {
        out.add(id).add(transactor).add(sequence).add(xid).add(owner);
        out.addOptional(coordinator, shard -> out.add(shard)).addAll(participants, shard -> out.add(shard));
    }

    public static TransactionHeader unpack(Unpacker in) {
        return new TransactionHeader(
                in.nextText(),
                in.nextLong(),
                in.nextLong(),
                in.nextText(),
                in.nextText(),
                in.nextOptional(in::nextInt),
                in.nextList(in::nextInt));
    }
}
