package io.mq.core.journal;

import io.mq.core.command.Receipts;
import io.mq.core.command.StateMachine;
import io.mq.core.error.BrokerException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands of one group commit, which are written, fsynced and applied together.
 *
 * <p>Large appends can be "placed": {@linkplain StateMachine#forceIntoSegments written directly to their segments}
 * instead of to the journal. Such a group commit is applied before it is durable. It may therefore contain only
 * appends, because their effect can be hidden from readers until the fsync has finished.
 */
final class GroupCommit {

    private final int bytesMax;
    private final int placedBytesMin;
    private final List<Entry<?>> entries = new ArrayList<>();
    private int bytes = JournalBlock.HEADER_BYTES;
    private long commandBytes;
    private boolean hasAppendsOnly = true;
    private ByteBuffer receipts = ByteBuffer.allocate(0);

    /**
     * Creates an empty group commit.
     *
     * @param bytesMax the maximum size of the journal block, unless a single command is larger
     * @param placedBytesMin if at least this many bytes are appended to a partition, they are written directly to its
     *     segment
     */
    GroupCommit(int bytesMax, int placedBytesMin) {
        this.bytesMax = bytesMax;
        this.placedBytesMin = placedBytesMin;
    }

    /** Adds a command to this group commit. Returns false if the command must wait for the next group commit. */
    boolean add(Entry<?> next) {
        if (!entries.isEmpty() && !canAdd(next)) {
            return false;
        }
        entries.add(next);
        commandBytes += next.size();
        bytes += JournalBlock.sizeOf(next.size());
        hasAppendsOnly &= next.isAppend();
        return true;
    }

    private boolean canAdd(Entry<?> next) {
        if (bytes + JournalBlock.sizeOf(next.size()) > bytesMax) {
            return false;
        }
        return next.isAppend() ? hasAppendsOnly || next.size() < placedBytesMin : !isPlaced();
    }

    /**
     * Returns whether this group commit consists only of appends, and is large enough to be written directly to
     * segments.
     */
    boolean isPlaced() {
        return hasAppendsOnly && bytes >= placedBytesMin;
    }

    /** Adds the encoded {@link Receipts} of earlier commands, which do not count towards the size limit. */
    void carry(ByteBuffer encoded) {
        receipts = encoded;
    }

    ByteBuffer receipts() {
        return receipts;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    List<Entry<?>> entries() {
        return entries;
    }

    int size() {
        return entries.size();
    }

    /**
     * Returns the size of the journal block with its receipts and padding. Batches count with their full size,
     * even if only their headers will be journaled.
     */
    int blockBytes() {
        return JournalBlock.padded(bytes + receipts.remaining());
    }

    /** Applies the commands with consecutive indexes, and returns the actions that complete their futures. */
    List<Runnable> apply(StateMachine stateMachine, long firstIndex) {
        List<Runnable> completions = new ArrayList<>(entries.size());
        for (Entry<?> entry : entries) {
            completions.add(entry.apply(stateMachine, firstIndex + completions.size()));
        }
        return completions;
    }

    /** Applies the commands as one Raft log entry, in which all commands have the same index. */
    List<Runnable> applyAsOne(StateMachine stateMachine, long index) {
        return entries.stream().map(entry -> entry.apply(stateMachine, index)).toList();
    }

    void refuse(BrokerException answer) {
        entries.forEach(entry -> entry.refuse(answer));
    }

    /** Returns the total encoded size of the commands, without the overhead of the block. */
    long commandBytes() {
        return commandBytes;
    }
}
