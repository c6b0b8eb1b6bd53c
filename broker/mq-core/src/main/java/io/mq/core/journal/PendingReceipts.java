package io.mq.core.journal;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.Receipt;
import io.mq.core.command.Receipts;
import io.mq.core.command.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The receipts that no durable block has yet. Every replica keeps them until it applies an entry that has them, so a
 * new leader records what the old one did not. Thread-safe.
 */
final class PendingReceipts {

    /** The limit with a large heap, which is more than a full group commit of the smallest batches yields. */
    private static final int COUNT_MAX = 65_536;

    /** Bounds the heap to an eighth of the journal's queue, because a receipt takes about 70 bytes. */
    private static final int QUEUE_BYTES_PER_RECEIPT = 8 * 70;

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final StateMachine stateMachine;
    private final Deque<Receipt> stored = new ArrayDeque<>();

    /** Beyond this number, the receipts are given up, and no block claims to cover their commands. */
    private final int countMax;

    /** The last indexes whose receipts are durable, are in a block, and exist. Invariant: recorded <= sent <= applied. */
    private long recorded;

    private long sent;
    private long applied;

    private PendingReceipts(StateMachine stateMachine, long appliedIndex, int queueBytes) {
        this.countMax = Math.min(COUNT_MAX, queueBytes / QUEUE_BYTES_PER_RECEIPT);
        this.stateMachine = stateMachine;
        restartAfter(appliedIndex);
    }

    /** @param queueBytes this shard's even part of the node's memory for queued commands */
    static PendingReceipts of(StateMachine stateMachine, long appliedIndex, int queueBytes) {
        PendingReceipts pending = new PendingReceipts(stateMachine, appliedIndex, queueBytes);
        stateMachine.sendReceiptsTo(pending::add);
        return pending;
    }

    private synchronized void add(Receipt receipt) {
        stored.add(receipt);
    }

    /** Records that all commands up to an index have been applied. */
    synchronized void applied(long index) {
        applied = index;
        if (stored.size() > countMax || !isEnabled()) {
            restartAfter(index);
        }
    }

    /** Gives up the receipts of the commands up to an index. */
    synchronized void restartAfter(long index) {
        stored.clear();
        recorded = index;
        sent = index;
        applied = index;
    }

    private boolean isEnabled() {
        return stateMachine.featureLevel() >= FeatureLevels.RELEASE_0_7;
    }

    /** Returns an upper bound for the encoded size of the {@link #unsent} receipts. */
    synchronized int bytesMax() {
        return stored.isEmpty() ? 0 : (stored.size() + 1) * Receipts.RECEIPT_BYTES_MAX;
    }

    /** Returns the receipts that are in no block yet, or empty if the feature level has no receipts. */
    synchronized Optional<Receipts> unsent() {
        if (!isEnabled()) {
            return Optional.empty();
        }
        List<Receipt> unsent = new ArrayList<>();
        for (Receipt receipt : stored) {
            if (receipt.index() > sent && receipt.index() <= applied) {
                unsent.add(receipt);
            }
        }
        return Optional.of(new Receipts(sent, applied, unsent, Optional.empty()));
    }

    /** Encodes receipts for a block. Returns no bytes if they exceed its room, so that they wait for the next block. */
    static ByteBuffer encode(Optional<Receipts> receipts, int roomBytes) {
        return receipts.map(Receipts::encode)
                .filter(bytes -> bytes.remaining() <= roomBytes)
                .orElse(NONE);
    }

    /** Keeps the receipts of a block that is not yet durable out of the next blocks. */
    synchronized void sent(ByteBuffer encoded) {
        sent = Math.max(sent, through(encoded));
    }

    /** Offers a block's receipts again, unless they have been {@link #recorded}. */
    synchronized void resendIfLost(ByteBuffer encoded) {
        if (through(encoded) > recorded) {
            sent = recorded;
        }
    }

    /** Forgets the receipts of a durable block, whichever node has written it. */
    synchronized void recorded(ByteBuffer encoded) {
        recorded = Math.max(recorded, through(encoded));
        sent = Math.max(sent, recorded);
        while (!stored.isEmpty() && stored.peek().index() <= recorded) {
            stored.remove();
        }
    }

    private static long through(ByteBuffer encoded) {
        return encoded.hasRemaining() ? Receipts.decodeThrough(encoded.duplicate()) : 0;
    }
}
