package io.mq.client;

import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import java.time.Duration;

/**
 * A message that a worker holds, from its arrival until its settlement is answered.
 *
 * <p>The synchronized methods decide between the loop and the listener's threads; all else is confined to the loop.
 */
final class Lease {

    private enum Phase {
        WAITING,
        /** Its turn has come, but the lease may be over: a renewal has to tell. */
        IN_DOUBT,
        BEGUN,
        DROPPED
    }

    final LeasedMessage message;

    /** Counts the worker's leases in the order of their arrival. */
    final long number;

    /** The next message of its key that came with it, or null. Set before a listener's thread sees the lease. */
    Lease successor;

    /** What is to become of the message, without the token; null while that is open. */
    Settlement verdict;

    /** Whether the verdict was ever sent, which has made room for another message. */
    boolean verdictSent;

    /** Whether the verdict may have counted without an answer that says so. */
    boolean outcomeUnknown;

    private final Duration length;
    private Phase phase = Phase.WAITING;

    /** The {@link System#nanoTime} until which no other worker gets the message. */
    private long endNanos;

    Lease(LeasedMessage message, long number, Duration length, long nowNanos) {
        this.message = message;
        this.number = number;
        this.length = length;
        this.endNanos = nowNanos + length.toNanos();
    }

    /** What the server is to be told now: the verdict, or else a renewal. */
    Settlement toSettlement() {
        Settlement.Builder settlement = verdict == null
                ? Settlement.newBuilder().setAction(Action.RENEW).setDelay(Times.toProto(length))
                : verdict.toBuilder();
        return settlement.setToken(message.token()).build();
    }

    synchronized boolean tryBegin(long nowNanos) {
        if (phase != Phase.WAITING) {
            return false;
        }
        phase = nowNanos - endNanos < 0 ? Phase.BEGUN : Phase.IN_DOUBT;
        return phase == Phase.BEGUN;
    }

    /** Keeps the message from the listener; false where it was begun or dropped before. */
    synchronized boolean tryDrop() {
        if (phase == Phase.BEGUN || phase == Phase.DROPPED) {
            return false;
        }
        phase = Phase.DROPPED;
        return true;
    }

    synchronized boolean wasBegun() {
        return phase == Phase.BEGUN;
    }

    /** After a third of the lease, which leaves time for a renewal to fail and be repeated. */
    synchronized boolean isRenewalDue(long nowNanos) {
        return endNanos - nowNanos < length.toNanos() / 3 * 2;
    }

    /** The stream was lost, and the server cuts the leases of such a one short. */
    synchronized void doubt(long nowNanos) {
        endNanos = nowNanos;
    }

    /** Returns whether the message has missed its turn, and needs another. */
    synchronized boolean renewed(long askedNanos) {
        endNanos = askedNanos + length.toNanos();
        if (phase != Phase.IN_DOUBT) {
            return false;
        }
        phase = Phase.WAITING;
        return true;
    }
}
