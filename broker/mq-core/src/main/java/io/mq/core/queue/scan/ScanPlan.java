package io.mq.core.queue.scan;

import java.util.Collection;

/** Decides which messages one {@link BypassScan} admits. The scan offers them in offset order. */
sealed interface ScanPlan permits FrontierPlan, RefillPlan {
    /** The waiting messages that a key gets until workers have taken them all. A parked key thus holds little memory. */
    int FIRST_SHARE = 16;

    /** A key gets at most this fraction of the free room for blocked messages, so that some is left for later keys. */
    int ROOM_DIVISOR = 8;

    /** Returns the first offset from {@code position} on that the scan must read. */
    long skip(long position);

    boolean endsAt(long position);

    /** Returns false if the record must stay in the log, whatever it contains. */
    boolean considers(long key, long offset);

    /** Returns whether to admit an unread message that the plan considers. */
    boolean tryTake(long key, long offset);

    /** Returns the keys that have changed, after the scan has ended at a position. */
    Collection<BusyKey> changes(long position);
}
